import { evidenceCases } from "../kinds/release/failing-children.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

evidenceCases(usePlatform(real));
