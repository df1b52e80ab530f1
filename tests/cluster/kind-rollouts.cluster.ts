import { describe } from "vitest";
import { servedCodeCases } from "../kinds/controller/dropped-rights.ts";
import { changeCases } from "../kinds/release/schemas-and-revisions.ts";
import { real, usePlatform } from "../kinds/support/sites.ts";

const platform = usePlatform(real);
changeCases(platform);
describe("dropped rights and status fields", () => servedCodeCases(platform));
