import { protectionCases } from "./protection.ts";
import { embedded, usePlatform } from "./sites.ts";

protectionCases(usePlatform(embedded));
