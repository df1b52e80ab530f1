import { actionCases } from "../kinds/instances/actions.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

actionCases(usePlatform(real));
