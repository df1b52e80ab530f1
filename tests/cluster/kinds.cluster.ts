import { changeCases } from "../kinds/changes.ts";
import { instanceCases } from "../kinds/instances.ts";
import { killCases } from "../kinds/kills.ts";
import { real, usePlatform } from "../kinds/sites.ts";

const platform = usePlatform(real);
instanceCases(platform);
killCases(platform);
changeCases(platform);
