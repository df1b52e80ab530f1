import { embedded, usePlatform } from "../support/sites.ts";
import { deleteHookCases } from "./deletion/delete-hooks.ts";
import { hookCases } from "./hooks.ts";

const platform = usePlatform(embedded);
hookCases(platform);
deleteHookCases(platform);
