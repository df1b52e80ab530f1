/** Parses and formats values as Go's standard library does, because Kubernetes' messages and limits come from it. */

export { firstWrongInBase64 } from "./base64.ts";
export { formatGoDuration, type Nanoseconds, parseGoDuration } from "./duration.ts";
export {
  type AddressPrefix,
  formatIpAddress,
  type IpAddress,
  isMappedIpv4,
  maskAddress,
  parseAddressPrefix,
  parseIpAddress,
  prefixContains,
} from "./ip-address.ts";
export { parseAddress, parseNetwork } from "./networks.ts";
export { readTime, timeProblem } from "./time.ts";
export { formatGoValue, goKind, goType } from "./value.ts";
