import { nameCases } from "../kinds/instances/apply/child-names.ts";
import { protectionCases } from "../kinds/instances/deletion/protection.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(real);
protectionCases(platform);
nameCases(platform);
