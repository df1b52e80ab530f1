import { embedded, usePlatform } from "../support/sites.ts";
import { restoreCases } from "./restores.ts";

restoreCases(usePlatform(embedded));
