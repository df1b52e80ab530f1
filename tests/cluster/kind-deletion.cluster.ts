import { deleteHookCases } from "../kinds/delete-hooks.ts";
import { real, usePlatform } from "../kinds/sites.ts";

deleteHookCases(usePlatform(real));
