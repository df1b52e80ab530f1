import { embedded, usePlatform } from "../../support/sites.ts";
import { unseenDeletionCases } from "./unseen-deletion.ts";

unseenDeletionCases(usePlatform(embedded));
