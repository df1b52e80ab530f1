import { describeUpgrades } from "../charts/upgrades.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

describeUpgrades(usePlatform(real));
