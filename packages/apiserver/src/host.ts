export { formatTime } from "@slipway/objects";
export { type ServerHost, systemHost } from "./generic/host.ts";
