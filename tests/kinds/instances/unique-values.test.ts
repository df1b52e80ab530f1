import { embedded, usePlatform } from "../support/sites.ts";
import { holdCases } from "./unique-values.ts";

holdCases(usePlatform(embedded));
