import { fileURLToPath } from "node:url";

/** The platform that comes with this package. `slipway dev` serves it, and `slipway init --platform` copies it. */
export const example: string = fileURLToPath(new URL("../examples/platform", import.meta.url));
