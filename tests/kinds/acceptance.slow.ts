import { burstCases } from "./bursts.ts";
import { changeCases } from "./changes.ts";
import { instanceCases } from "./instances.ts";
import { killCases } from "./kills.ts";
import { embedded, usePlatform } from "./sites.ts";
import { tenantCases } from "./tenants.ts";

const platform = usePlatform(embedded);
instanceCases(platform);
burstCases(platform);
killCases(platform);
changeCases(platform);
tenantCases(platform);
