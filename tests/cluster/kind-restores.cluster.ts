import { restoreCases } from "../kinds/instances/restores.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

restoreCases(usePlatform(real));
