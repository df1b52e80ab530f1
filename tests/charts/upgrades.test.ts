import { embedded, usePlatform } from "../kinds/support/sites.ts";
import { describeUpgrades } from "./upgrades.ts";

describeUpgrades(usePlatform(embedded));
