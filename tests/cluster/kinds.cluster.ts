import { instanceCases } from "../kinds/instances/life-cycle.ts";
import { burstCases } from "../kinds/instances/many-new-instances.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(real);
instanceCases(platform);
burstCases(platform);
