import { killCases } from "../kinds/kills.ts";
import { real, usePlatform } from "../kinds/sites.ts";
import { tenantCases } from "../kinds/tenants.ts";

const platform = usePlatform(real);
killCases(platform);
tenantCases(platform);
