import { useTwoClusters } from "./scenario.mjs";

globalThis.test("two clusters", useTwoClusters, 240_000);
