import { deleteHookCases } from "./delete-hooks.ts";
import { hookCases } from "./hooks.ts";
import { embedded, usePlatform } from "./sites.ts";

const platform = usePlatform(embedded);
hookCases(platform);
deleteHookCases(platform);
