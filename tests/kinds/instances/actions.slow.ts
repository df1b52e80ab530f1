import { embedded, usePlatform } from "../support/sites.ts";
import { actionCases } from "./actions.ts";

actionCases(usePlatform(embedded));
