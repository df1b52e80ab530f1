import {
  dns1035Label,
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  numberAt,
  objectAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import { below, type Check, invalidValue, missing } from "./checks.ts";

/** Validation shared by admission and conversion webhooks. */

/** Validates a `clientConfig`. */
export const webhookAddress: Check = (config, at) => {
  const [url, service] = [valueAt(config, "url"), valueAt(config, "service")];
  if ((url === undefined) === (service === undefined)) {
    return [missing(at, "exactly one of url or service is required")];
  }
  return typeof url === "string"
    ? urlErrors(url, below(at, "url"))
    : serviceErrors(objectAt(config, "service"), below(at, "service"));
};

function urlErrors(url: string, at: string): FieldError[] {
  const form = "desired format: https://host[/path]";
  const [, scheme = "", authority = "", , query, fragment] =
    /^(?:([a-z][a-z\d+.-]*):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?(?:#(.*))?$/is.exec(url) ?? [];
  const userEnd = authority.lastIndexOf("@");
  const errors: FieldError[] = [];
  if (scheme !== "https") errors.push(invalidValue(at, scheme, `'https' is the only allowed URL scheme; ${form}`));
  if (authority.slice(userEnd + 1) === "") errors.push(invalidValue(at, "", `host must be specified; ${form}`));
  if (userEnd !== -1) {
    errors.push(invalidValue(at, authority.slice(0, userEnd), "user information is not permitted in the URL"));
  }
  if ((fragment ?? "") !== "") errors.push(invalidValue(at, fragment ?? "", "fragments are not permitted in the URL"));
  if ((query ?? "") !== "") errors.push(invalidValue(at, query ?? "", "query parameters are not permitted in the URL"));
  return errors;
}

function serviceErrors(service: JsonObject, at: string): FieldError[] {
  const port = numberAt(service, "port") ?? 443;
  return [
    // Kubernetes swaps these two field paths in its errors.
    ...(textAt(service, "namespace") === "" ? [missing(`${at}.name`)] : []),
    ...(textAt(service, "name") === "" ? [missing(`${at}.namespace`)] : []),
    ...(port >= 1 && port <= 65_535
      ? []
      : [invalidValue(`${at}.port`, port, "port is not valid: must be between 1 and 65535, inclusive")]),
    ...pathErrors(textAt(service, "path"), `${at}.path`),
  ];
}

function pathErrors(path: string, at: string): FieldError[] {
  if (path === "" || path === "/") return [];
  if (path === "//") return [invalidValue(at, path, "segment[0] may not be empty")];
  const segments = path.slice(1).replace(/\/$/, "").split("/");
  return [
    ...(path.startsWith("/") ? [] : [invalidValue(at, path, "must start with a '/'")]),
    ...segments.flatMap((segment, index) =>
      segment === ""
        ? [invalidValue(at, path, `segment[${index}] may not be empty`)]
        : dns1123Subdomain(segment).map((why) => invalidValue(at, path, `segment[${index}]: ${why}`)),
    ),
  ];
}

/** Validates `admissionReviewVersions` or `conversionReviewVersions`. */
export function reviewVersionErrors(versions: readonly string[], at: string, whenNone = ""): FieldError[] {
  if (versions.length === 0) return [missing(at, whenNone)];
  const isKnown = versions.some((version) => version === "v1" || version === "v1beta1");
  return [
    ...versions.flatMap((version, index) =>
      versions.indexOf(version) === index
        ? dns1035Label(version).map((why) => invalidValue(`${at}[${index}]`, version, why))
        : [invalidValue(`${at}[${index}]`, version, "duplicate version")],
    ),
    ...(isKnown ? [] : [invalidValue(at, versions, "must include at least one of v1, v1beta1")]),
  ];
}
