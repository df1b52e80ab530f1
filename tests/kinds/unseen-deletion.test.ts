import { embedded, usePlatform } from "./sites.ts";
import { unseenDeletionCases } from "./unseen-deletion.ts";

unseenDeletionCases(usePlatform(embedded));
