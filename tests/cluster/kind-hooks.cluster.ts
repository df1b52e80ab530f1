import { hookCases } from "../kinds/hooks.ts";
import { real, usePlatform } from "../kinds/sites.ts";

hookCases(usePlatform(real));
