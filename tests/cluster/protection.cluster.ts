import { protectionCases } from "../kinds/protection.ts";
import { real, usePlatform } from "../kinds/sites.ts";

protectionCases(usePlatform(real));
