import fc from "fast-check";

// Every run tries the same cases, so that a failure belongs to the change under test. `SLIPWAY_SEED` picks others, and the
// long tests draw a new seed, which a failure prints.
const { SLIPWAY_SEED, SLIPWAY_LONG } = process.env;
// Other suites take words as seeds.
const seed = /^-?\d+$/.test(SLIPWAY_SEED ?? "") ? Number(SLIPWAY_SEED) : SLIPWAY_LONG === undefined ? 1 : undefined;
if (seed !== undefined) fc.configureGlobal({ seed });
