import { dns1123Subdomain } from "@slipway/objects";

/** Name validators, which return Kubernetes' error messages. */

export function portNumber(port: number): readonly string[] {
  return port >= 1 && port <= 65_535 ? [] : ["must be between 1 and 65535, inclusive"];
}

/** The name of an environment variable. */
export function variableName(name: string): readonly string[] {
  if (/^[ -<>-~]*$/.test(name)) return [];
  return ["a valid environment variable name must consist only of printable ASCII characters other than '='"];
}

export function headerName(name: string): readonly string[] {
  if (/^[-A-Za-z0-9]+$/.test(name)) return [];
  return [
    "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for " +
      "validation is '[-A-Za-z0-9]+')",
  ];
}

const wildcard = "\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*";

export function wildcardSubdomain(name: string): readonly string[] {
  const long = name.length > 253 ? ["must be no more than 253 characters"] : [];
  if (new RegExp(`^${wildcard}$`).test(name)) return long;
  return [
    ...long,
    "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower " +
      `case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. '*.example.com', regex used ` +
      `for validation is '${wildcard}')`,
  ];
}

export function percentage(text: string): readonly string[] {
  if (/^[0-9]+%$/.test(text)) return [];
  return [
    "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex used for " +
      "validation is '[0-9]+%')",
  ];
}

/** A DNS subdomain that may have capital letters. */
export function caselessSubdomain(name: string): readonly string[] {
  return dns1123Subdomain(name.toLowerCase());
}

const withUnderscores = "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*";

/** A DNS search domain, which may contain underscores. */
export function searchDomain(name: string): readonly string[] {
  if (name.length > 253) return ["must be no more than 253 characters"];
  if (new RegExp(`^${withUnderscores}$`).test(name)) return [];
  return [
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start " +
      `and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '${withUnderscores}')`,
  ];
}
