import { unseenDeletionCases } from "../kinds/instances/deletion/unseen-deletion.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

unseenDeletionCases(usePlatform(real));
