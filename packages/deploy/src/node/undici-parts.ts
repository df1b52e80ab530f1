/**
 * The two parts of undici that the client needs. Its main entry also loads fetch, WebSocket, caches and mocks, which
 * takes a tenth of an unchanged apply. The paths hold for the exact version in package.json.
 */
import { createRequire } from "node:module";
import type * as Undici from "undici";

const require = createRequire(import.meta.url);

export const createConnector: typeof Undici.buildConnector = require("undici/lib/core/connect.js");

/** It has `dispatch`, and none of the methods that the main entry adds. */
export const Pool: typeof Undici.Pool = require("undici/lib/dispatcher/pool.js");
