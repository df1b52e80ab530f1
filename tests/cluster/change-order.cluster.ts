import {
  dryRunCases,
  pruneAfterHookCases,
  pruneOrderCases,
  repeatedHookCases,
} from "../kinds/instances/apply/change-order.ts";
import { unmanagedFieldCases } from "../kinds/instances/apply/unmanaged-fields.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(real);
dryRunCases(platform);
repeatedHookCases(platform);
pruneAfterHookCases(platform);
pruneOrderCases(platform);
unmanagedFieldCases(platform);
