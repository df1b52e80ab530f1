import { embedded, usePlatform } from "../support/sites.ts";
import { slowHoldCases } from "./unique-values.ts";

slowHoldCases(usePlatform(embedded));
