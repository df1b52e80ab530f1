import { changeCases } from "../kinds/changes.ts";
import { real, usePlatform } from "../kinds/sites.ts";

changeCases(usePlatform(real));
