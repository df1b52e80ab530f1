import { restoreCases } from "../kinds/restores.ts";
import { real, usePlatform } from "../kinds/sites.ts";

restoreCases(usePlatform(real));
