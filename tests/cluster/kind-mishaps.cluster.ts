import { killCases } from "../kinds/kills.ts";
import { restoreCases } from "../kinds/restores.ts";
import { real, usePlatform } from "../kinds/sites.ts";
import { tenantCases } from "../kinds/tenants.ts";

const platform = usePlatform(real);
killCases(platform);
restoreCases(platform);
tenantCases(platform);
