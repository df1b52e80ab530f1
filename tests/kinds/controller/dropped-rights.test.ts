import { embedded, usePlatform } from "../support/sites.ts";
import { servedCodeCases } from "./dropped-rights.ts";

servedCodeCases(usePlatform(embedded));
