import { changeCases } from "./changes.ts";
import { instanceCases } from "./instances.ts";
import { killCases } from "./kills.ts";
import { embedded, usePlatform } from "./sites.ts";

const platform = usePlatform(embedded);
instanceCases(platform);
killCases(platform);
changeCases(platform);
