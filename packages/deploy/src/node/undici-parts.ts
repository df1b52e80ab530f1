/**
 * The three parts of undici that the client needs. Its main entry also loads fetch, WebSocket, caches and mocks, which
 * takes a tenth of an unchanged apply. The paths hold for the exact version in package.json.
 */
import { createRequire } from "node:module";
import type * as Undici from "undici";

const require = createRequire(import.meta.url);

export const createConnector: typeof Undici.buildConnector = require("undici/lib/core/connect.js");

const BarePool: typeof Undici.Pool = require("undici/lib/dispatcher/pool.js");

export class Pool extends BarePool {}
Pool.prototype.request = require("undici/lib/api/api-request.js");
