import { tenantCases } from "../instances/faults-stay-contained.ts";
import { instanceCases } from "../instances/life-cycle.ts";
import { burstCases } from "../instances/many-new-instances.ts";
import { changeCases } from "../release/schemas-and-revisions.ts";
import { embedded, usePlatform } from "../support/sites.ts";
import { killCases } from "./killed-between-writes.ts";

const platform = usePlatform(embedded);
instanceCases(platform);
burstCases(platform);
killCases(platform);
changeCases(platform);
tenantCases(platform);
