import { deleteHookCases } from "../kinds/instances/deletion/delete-hooks.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

deleteHookCases(usePlatform(real));
