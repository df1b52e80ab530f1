import { real, usePlatform } from "../kinds/sites.ts";
import { unseenDeletionCases } from "../kinds/unseen-deletion.ts";

unseenDeletionCases(usePlatform(real));
