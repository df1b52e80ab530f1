import { embedded, usePlatform } from "../../support/sites.ts";
import { nameCases } from "../apply/child-names.ts";
import { protectionCases } from "./protection.ts";

const platform = usePlatform(embedded);
protectionCases(platform);
nameCases(platform);
