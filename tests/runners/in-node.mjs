import { test } from "node:test";
import { useTwoClusters } from "./scenario.mjs";

test("two clusters", useTwoClusters);
