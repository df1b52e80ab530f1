import { servedCodeCases } from "./served-code.ts";
import { embedded, usePlatform } from "./sites.ts";

servedCodeCases(usePlatform(embedded));
