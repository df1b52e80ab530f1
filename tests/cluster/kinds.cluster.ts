import { instanceCases } from "../kinds/instances.ts";
import { real, usePlatform } from "../kinds/sites.ts";

instanceCases(usePlatform(real));
