import { dns1123Label, dns1123Subdomain, objectAt, objectsAt, textAt, valueAt } from "@slipway/objects";
import {
  all,
  type Check,
  duplicates,
  each,
  immutableStruct,
  inside,
  invalidValue,
  missing,
  named,
  namedRequired,
  numberIs,
  oneOf,
  required,
  struct,
  when,
} from "./checks.ts";
import { isExtendedResource } from "./core/resource-requirements.ts";
import type { KindRules } from "./kind-rules.ts";

const deviceRequest: Check = all(
  namedRequired("deviceClassName", dns1123Subdomain),
  each("selectors", required("cel")),
  oneOf("allocationMode", ["All", "ExactCount"]),
  when(
    ({ allocationMode }) => allocationMode === "All",
    numberIs("count", (count) => count === 0, "must not be specified when allocationMode is 'All'"),
  ),
  when(
    ({ allocationMode }) => allocationMode === "ExactCount",
    numberIs("count", (count) => count > 0, "must be greater than zero"),
  ),
);

const requestedDevices: Check = all(
  inside("exactly", deviceRequest),
  each("firstAvailable", namedRequired("name", dns1123Label), deviceRequest),
);

const claimSpec: Check = struct(
  "devices",
  each(
    "requests",
    (request, at) =>
      dns1123Label(textAt(request, "name")).map((why) => invalidValue(`${at}.name`, textAt(request, "name"), why)),
    (request, at) => {
      const given = ["exactly", "firstAvailable"].filter((name) => valueAt(request, name) !== undefined);
      const detail = "exactly one of `exactly` or `firstAvailable` is required";
      if (given.length === 0) return [missing(at, detail)];
      return given.length === 1
        ? requestedDevices(request, at)
        : [invalidValue(at, null, `${detail}, but multiple fields are set`)];
    },
  ),
  (devices, at) =>
    duplicates(
      objectsAt(devices, "requests").map((request) => textAt(request, "name")),
      (index) => `${at}.requests[${index}]`,
    ),
  each("constraints", ({ matchAttribute, distinctAttribute }, at) => {
    const detail = 'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set';
    return (matchAttribute ?? distinctAttribute) === undefined ? [missing(at, detail)] : [];
  }),
  each("config", required("opaque")),
);

const deviceClassSpec: Check = all(
  each("selectors", required("cel")),
  each("config", required("opaque")),
  named("extendedResourceName", (name) => (isExtendedResource(name) ? [] : ["must be a valid extended resource name"])),
);

export const resourceRules: Readonly<Record<string, KindRules>> = {
  "resource.v1.DeviceClass": {
    name: (name) => dns1123Subdomain(name).map((detail) => detail.replace("253 characters", "253 bytes")),
    validate: ({ spec }) => deviceClassSpec(objectAt(spec), "spec"),
  },
  "resource.v1.ResourceClaim": {
    validate: ({ spec }) => claimSpec(objectAt(spec), "spec"),
    validateUpdate: (object, old) => immutableStruct("resource.ResourceClaimSpec", object, old, "spec"),
  },
  "resource.v1.ResourceClaimTemplate": {
    validate: ({ spec }) => claimSpec(objectAt(spec, "spec"), "spec.spec"),
    validateUpdate: (object, old) => [
      ...claimSpec(objectAt(object, "spec", "spec"), "spec.spec"),
      ...immutableStruct("resource.ResourceClaimTemplateSpec", object, old, "spec"),
    ],
  },
  "resource.v1.ResourceSlice": { validate: ({ spec }) => named("driver", dns1123Subdomain)(objectAt(spec), "spec") },
};
