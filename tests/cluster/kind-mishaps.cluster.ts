import { killCases } from "../kinds/controller/killed-between-writes.ts";
import { tenantCases } from "../kinds/instances/faults-stay-contained.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(real);
killCases(platform);
tenantCases(platform);
