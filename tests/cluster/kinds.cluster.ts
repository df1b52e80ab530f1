import { burstCases } from "../kinds/bursts.ts";
import { instanceCases } from "../kinds/instances.ts";
import { real, usePlatform } from "../kinds/sites.ts";

const platform = usePlatform(real);
instanceCases(platform);
burstCases(platform);
