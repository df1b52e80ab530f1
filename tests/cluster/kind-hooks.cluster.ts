import { deleteHookCases } from "../kinds/delete-hooks.ts";
import { hookCases } from "../kinds/hooks.ts";
import { real, usePlatform } from "../kinds/sites.ts";

const platform = usePlatform(real);
hookCases(platform);
deleteHookCases(platform);
