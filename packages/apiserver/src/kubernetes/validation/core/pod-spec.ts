import {
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  type JsonObject,
  listAt,
  numberAt,
  objectAt,
  objectsAt,
  qualifiedName,
  textAt,
  textMapAt,
  textsAt,
  validateLabels,
  valueAt,
} from "@slipway/objects";
import { goObject } from "../../../generic/go/internal-object.ts";
import {
  all,
  append,
  below,
  between,
  type Check,
  duplicateValue,
  each,
  forbidden,
  inside,
  invalidValue,
  missing,
  named,
  namedIfSet,
  notFound,
  oneOf,
  oneOfRequired,
  required,
  tooLong,
  unsupported,
  when,
} from "../checks.ts";
import { addressErrors } from "../ip-addresses.ts";
import { labelKeyErrors } from "../label-selector.ts";
import { searchDomain } from "../names.ts";
import {
  appArmorProfile,
  containersErrors,
  ephemeralContainersErrors,
  initContainersErrors,
  type PodSurroundings,
  seccompProfile,
  userId,
} from "./container.ts";
import { affinity, spreadConstraints, toleration } from "./pod-scheduling.ts";
import { containerResourceNameErrors, podRequirementErrors, resourceValueErrors } from "./resource-requirements.ts";
import { checkVolumes } from "./volume-sources.ts";

const MAX_INT32 = 2_147_483_647;

const resourceClaims: Check = (spec, at) => {
  const names = new Set<string>();
  return objectsAt(spec, "resourceClaims").flatMap((claim, index) => {
    const field = `${below(at, "resourceClaims")}[${index}]`;
    const name = textAt(claim, "name");
    const given = ["resourceClaimName", "resourceClaimTemplateName"].filter(
      (member) => valueAt(claim, member) !== undefined,
    );
    const errors: FieldError[] = [];
    if (name === "") errors.push(missing(`${field}.name`));
    else if (names.has(name)) errors.push(duplicateValue(`${field}.name`, name));
    else errors.push(...dns1123Label(name).map((detail) => invalidValue(`${field}.name`, name, detail)));
    names.add(name);
    if (given.length === 2) {
      errors.push(
        invalidValue(
          field,
          goObject(claim, "core.PodResourceClaim"),
          "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified",
        ),
      );
    }
    if (given.length === 0) {
      errors.push(
        invalidValue(
          field,
          goObject(claim, "core.PodResourceClaim"),
          "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`",
        ),
      );
    }
    return errors;
  });
};

const hostPorts =
  (isPod: boolean): Check =>
  (spec, at) => {
    if (spec.hostNetwork !== true) return [];
    return objectsAt(spec, "containers").flatMap((container, index) =>
      objectsAt(container, "ports").flatMap((port, place) => {
        const [host, own] = [numberAt(port, "hostPort") ?? 0, numberAt(port, "containerPort") ?? 0];
        if (host === own || (host === 0 && !isPod)) return [];
        const field = `${below(at, "containers")}[${index}].ports[${place}].hostPort`;
        return [invalidValue(field, host, "must match `containerPort` when `hostNetwork` is true")];
      }),
    );
  };

/** Kubernetes capitalizes two of these fields in its errors. */
const hostNamespaces = { hostNetwork: "hostNetwork", hostPID: "HostPID", hostIPC: "HostIPC" };

const userNamespace: Check = (spec, at) =>
  Object.entries(spec.hostUsers === false ? hostNamespaces : {})
    .filter(([name]) => spec[name] === true)
    .map(([, shown]) => forbidden(below(at, String(shown)), "when `hostUsers` is false"));

const sysctls: Check = (context, at) => {
  const names = new Set<string>();
  const segment = "[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
  const pattern = `^(${segment}[\\./])*${segment}$`;
  return objectsAt(context, "sysctls").flatMap((sysctl, index) => {
    const field = `${at}.sysctls[${index}].name`;
    const name = textAt(sysctl, "name");
    if (name === "") return [missing(field)];
    if (name.length > 253 || !new RegExp(pattern).test(name)) {
      return [invalidValue(field, name, `must have at most 253 characters and match regex ${pattern}`)];
    }
    if (names.has(name)) return [duplicateValue(field, name)];
    names.add(name);
    return [];
  });
};

const securityContext: Check = (spec, at) => {
  const check = all(
    userId("fsGroup"),
    userId("runAsUser"),
    userId("runAsGroup"),
    (context, place) =>
      listAt(context, "supplementalGroups").flatMap((id, index) => {
        const isValid = typeof id === "number" && id >= 0 && id <= MAX_INT32;
        const detail = `must be between 0 and ${MAX_INT32}, inclusive`;
        return isValid ? [] : [invalidValue(`${place}.supplementalGroups[${index}]`, id, detail)];
      }),
    when(
      () => spec.shareProcessNamespace === true && spec.hostPID === true,
      (_, place) => {
        const detail = "ShareProcessNamespace and HostPID cannot both be enabled";
        return [invalidValue(`${place}.shareProcessNamespace`, true, detail)];
      },
    ),
    sysctls,
    oneOf("fsGroupChangePolicy", ["Always", "OnRootMismatch"]),
    inside("seccompProfile", seccompProfile),
    inside("appArmorProfile", appArmorProfile),
    oneOf("supplementalGroupsPolicy", ["Merge", "Strict"]),
    oneOf("seLinuxChangePolicy", ["MountOption", "Recursive"]),
  );
  return check(objectAt(spec, "securityContext"), below(at, "securityContext"));
};

const dnsConfig: Check = (spec, at) => {
  const field = below(at, "dnsConfig");
  const config = valueAt(spec, "dnsConfig");
  const servers = textsAt(config, "nameservers");
  if (spec.dnsPolicy === "None") {
    if (config === undefined) return [missing(field, "must provide `dnsConfig` when `dnsPolicy` is None")];
    const detail = "must provide at least one DNS nameserver when `dnsPolicy` is None";
    if (servers.length === 0) return [missing(`${field}.nameservers`, detail)];
  }
  const searches = textsAt(config, "searches");
  const errors: FieldError[] = [];
  if (servers.length > 3)
    errors.push(invalidValue(`${field}.nameservers`, servers, "must not have more than 3 nameservers"));
  append(
    errors,
    servers.flatMap((server, index) => addressErrors(server, `${field}.nameservers[${index}]`)),
  );
  if (searches.length > 32)
    errors.push(invalidValue(`${field}.searches`, searches, "must not have more than 32 search paths"));
  if (searches.join(" ").length > 2048) {
    const detail = "must not have more than 2048 characters (including spaces) in the search list";
    errors.push(invalidValue(`${field}.searches`, searches, detail));
  }
  for (const [index, search] of searches.entries()) {
    const name = search.replace(/\.$/, "");
    if (search !== ".")
      errors.push(...searchDomain(name).map((detail) => invalidValue(`${field}.searches[${index}]`, name, detail)));
  }
  for (const [index, option] of objectsAt(config, "options").entries()) {
    if (textAt(option, "name") === "") errors.push(missing(`${field}.options[${index}]`, "must not be empty"));
  }
  return errors;
};

const schedulingGates: Check = (spec, at) => {
  const seen = new Set<string>();
  return objectsAt(spec, "schedulingGates").flatMap((gate, index) => {
    const field = `${below(at, "schedulingGates")}[${index}]`;
    const name = textAt(gate, "name");
    const isRepeated = seen.has(name);
    seen.add(name);
    return [...labelKeyErrors(name, field), ...(isRepeated ? [duplicateValue(field, name)] : [])];
  });
};

const hostAliases: Check = each("hostAliases", (alias, at) => [
  ...addressErrors(textAt(alias, "ip"), `${at}.ip`),
  ...textsAt(alias, "hostnames").flatMap((name, index) =>
    dns1123Subdomain(name).map((detail) => invalidValue(`${at}.hostnames[${index}]`, name, detail)),
  ),
]);

const overhead: Check = (spec, at) =>
  Object.entries(objectAt(spec, "overhead")).flatMap(([name, value = null]) => {
    const field = `${below(at, "overhead")}.limits[${name}]`;
    return [...containerResourceNameErrors(name, field), ...resourceValueErrors(name, value, field)];
  });

/** Environment variables can be read only from files in an `emptyDir` volume. */
const variableFiles: Check = (spec, at) => {
  const volumes = new Map(objectsAt(spec, "volumes").map((volume) => [volume.name, volume]));
  const reference: Check = (value, place) => {
    const [name, field] = [textAt(value, "volumeName"), `${place}.volumeName`];
    if (!volumes.has(name)) return [notFound(field, name)];
    return volumes.get(name)?.emptyDir ? [] : [invalidValue(field, name, "referenced volume must be of type emptyDir")];
  };
  const variables = each("env", inside("valueFrom", inside("fileKeyRef", reference)));
  return ["initContainers", "containers", "ephemeralContainers"].flatMap((list) => each(list, variables)(spec, at));
};

const restartPolicies = ["Always", "OnFailure", "Never"] as const;
const dnsPolicies = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"] as const;

/**
 * Validates the spec of a pod or pod template.
 *
 * @param options.isPod enables the checks that do not apply to templates
 * @see Kubernetes, ValidatePodSpec in pkg/apis/core/validation
 */
export function podSpecErrors(spec: JsonObject, at: string, { isPod }: { readonly isPod: boolean }): FieldError[] {
  const volumes = checkVolumes(spec, at);
  const pod: PodSurroundings = {
    volumes: volumes.usable,
    claims: new Set(objectsAt(spec, "resourceClaims").map((claim) => textAt(claim, "name"))),
    gracePeriod: numberAt(spec, "terminationGracePeriodSeconds"),
    restartPolicy: textAt(spec, "restartPolicy"),
  };
  const rest = all(
    hostPorts(isPod),
    oneOfRequired("restartPolicy", restartPolicies),
    oneOfRequired("dnsPolicy", dnsPolicies),
    () => validateLabels(textMapAt(spec, "nodeSelector"), below(at, "nodeSelector")),
    securityContext,
    inside("affinity", affinity),
    dnsConfig,
    each("readinessGates", (gate, place) => {
      const type = textAt(gate, "conditionType");
      return qualifiedName(type).map((detail) => invalidValue(`${place}.conditionType`, type, detail));
    }),
    schedulingGates,
    spreadConstraints,
    userNamespace,
    named("serviceAccountName", dns1123Subdomain),
    named("nodeName", dns1123Subdomain),
    between("activeDeadlineSeconds", 1, MAX_INT32),
    named("hostname", dns1123Label),
    (value, at) => {
      const name = valueAt(value, "hostnameOverride");
      if (typeof name !== "string") return [];
      const field = below(at, "hostnameOverride");
      return [
        ...["setHostnameAsFQDN", "hostNetwork"]
          .filter((other) => value[other] === true)
          .map((other) => forbidden(field, `may not be specified when ${other} is true`)),
        ...(name.length > 64 ? [tooLong(field, 64)] : []),
        ...dns1123Subdomain(name).map((detail) => invalidValue(field, name, detail)),
      ];
    },
    named("subdomain", dns1123Label),
    each("tolerations", toleration),
    hostAliases,
    named("priorityClassName", dns1123Subdomain),
    namedIfSet("runtimeClassName", dns1123Subdomain),
    when(
      ({ preemptionPolicy }) => preemptionPolicy !== undefined,
      oneOfRequired("preemptionPolicy", ["PreemptLowerPriority", "Never"]),
    ),
    overhead,
    variableFiles,
    inside("os", required("name"), (os, place) => {
      const name = textAt(os, "name");
      return ["", "linux", "windows"].includes(name) ? [] : [unsupported(place, name, ["linux", "windows"])];
    }),
  );
  return [
    ...(pod.gracePeriod === undefined ? [missing(below(at, "terminationGracePeriodSeconds"))] : []),
    ...volumes.errors,
    ...resourceClaims(spec, at),
    ...containersErrors(spec, at, pod),
    ...initContainersErrors(spec, at, pod),
    ...ephemeralContainersErrors(spec, at, pod),
    ...podRequirementErrors(spec, at, pod.claims),
    ...rest(spec, at),
  ];
}

/** Checks that apply to pods but not to templates. */
export function podOnlyErrors(spec: JsonObject): FieldError[] {
  const tokens =
    textAt(spec, "serviceAccountName") !== ""
      ? []
      : objectsAt(spec, "volumes").flatMap((volume, index) =>
          objectsAt(volume, "projected", "sources").flatMap((source, place) => {
            if (valueAt(source, "serviceAccountToken") === undefined) return [];
            const field = `spec.volumes[${index}].projected.sources[${place}].serviceAccountToken`;
            return [forbidden(field, "must not be specified when serviceAccountName is not set")];
          }),
        );
  const images = ["containers", "initContainers"].flatMap((list) =>
    objectsAt(spec, list).flatMap((container, index) => {
      const image = textAt(container, "image");
      const detail = "must not have leading or trailing whitespace";
      return image.trim() === image ? [] : [invalidValue(`spec.${list}[${index}].image`, image, detail)];
    }),
  );
  return [...each("volumes", inside("image", required("reference")))(spec, "spec"), ...tokens, ...images];
}
