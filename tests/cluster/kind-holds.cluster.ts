import { holdCases, slowHoldCases } from "../kinds/instances/unique-values.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(real);
holdCases(platform);
slowHoldCases(platform);
