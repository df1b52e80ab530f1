import { embedded, usePlatform } from "../../support/sites.ts";
import { dryRunCases, pruneAfterHookCases, pruneOrderCases, repeatedHookCases } from "./change-order.ts";
import { unmanagedFieldCases } from "./unmanaged-fields.ts";

const platform = usePlatform(embedded);
dryRunCases(platform);
repeatedHookCases(platform);
pruneAfterHookCases(platform);
pruneOrderCases(platform);
unmanagedFieldCases(platform);
