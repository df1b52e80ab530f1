import { hookCases } from "../kinds/instances/hooks.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

hookCases(usePlatform(real));
