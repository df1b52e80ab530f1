import { describe } from "vitest";
import { changeCases } from "../kinds/changes.ts";
import { servedCodeCases } from "../kinds/served-code.ts";
import { real, usePlatform } from "../kinds/sites.ts";

const platform = usePlatform(real);
changeCases(platform);
describe("dropped rights and status fields", () => servedCodeCases(platform));
