import {
  dns1123Label,
  dns1123Subdomain,
  type FieldError,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "@slipway/objects";
import {
  all,
  below,
  type Check,
  duplicateValue,
  each,
  forbidden,
  inside,
  invalidValue,
  missing,
  namedRequired,
  oneOf,
  required,
  unsupported,
} from "../checks.ts";
import { labelKeyErrors } from "../label-selector.ts";
import { caselessSubdomain } from "../names.ts";
import { configKey } from "./config-data.ts";
import { legacyPersistentSources, legacySources } from "./legacy-volume-sources.ts";
import { claimSpec } from "./persistent-volume-claim.ts";
import { quantityOf } from "./resource-requirements.ts";

/** Volumes of pods, and the sources that persistent volumes share with them. */

function relativePathErrors(path: string, at: string): FieldError[] {
  return [
    ...(path.startsWith("/") ? [invalidValue(at, path, "must be a relative path")] : []),
    ...backstepErrors(path, at),
  ];
}

function backstepErrors(path: string, at: string): FieldError[] {
  return path.split("/").includes("..") ? [invalidValue(at, path, "must not contain '..'")] : [];
}

/** Validates the sub path of a mount. */
export const subPathErrors: (path: string, at: string) => FieldError[] = relativePathErrors;

function filePathErrors(path: string, at: string): FieldError[] {
  const isReserved = path.startsWith("..") && !path.startsWith("../");
  return [...relativePathErrors(path, at), ...(isReserved ? [invalidValue(at, path, "must not start with '..'")] : [])];
}

const fileMode =
  (name: string): Check =>
  (value, at) => {
    const mode = numberAt(value, name);
    if (mode === undefined || (mode >= 0 && mode <= 0o777)) return [];
    return [invalidValue(below(at, name), mode, "must be a number between 0 and 0777 (octal), both inclusive")];
  };

const keyToPath: Check = all(
  required("key"),
  required("path"),
  (value, at) => filePathErrors(textAt(value, "path"), `${at}.path`),
  fileMode("mode"),
);

const podFields = {
  variable:
    "metadata.name metadata.namespace metadata.uid spec.nodeName spec.serviceAccountName status.hostIP status.hostIPs status.podIP status.podIPs",
  file: "metadata.annotations metadata.labels metadata.name metadata.namespace metadata.uid",
} as const;
const readableFields = new Set(
  `${podFields.variable} ${podFields.file} spec.restartPolicy spec.schedulerName status.phase`.split(" "),
);

/** Validates a reference to a field of the pod. */
export const podFieldRef =
  (use: keyof typeof podFields): Check =>
  (value, at) => {
    const path = textAt(value, "fieldPath");
    const version = textAt(value, "apiVersion");
    if (version === "") return [missing(`${at}.apiVersion`)];
    if (path === "") return [missing(`${at}.fieldPath`)];
    const refusePath = (why: string): FieldError[] => [
      invalidValue(`${at}.fieldPath`, path, `error converting fieldPath: ${why}`),
    ];
    if (version !== "v1") return refusePath(`unsupported pod version: ${version}`);
    const [, map, key = ""] = /^(.*?)\['(.*)'\]$/.exec(path) ?? [];
    if (map !== undefined) {
      if (map === "metadata.labels") return labelKeyErrors(key, at);
      if (map === "metadata.annotations") return labelKeyErrors(key.toLowerCase(), at);
      return refusePath(`field label does not support subscript: ${path}`);
    }
    if (!readableFields.has(path)) return refusePath(`field label not supported: ${path}`);
    const supported = podFields[use].split(" ");
    return supported.includes(path) ? [] : [unsupported(`${at}.fieldPath`, path, supported)];
  };

const containerFields = ["cpu", "ephemeral-storage", "memory"].flatMap((name) => [
  `limits.${name}`,
  `requests.${name}`,
]);
const divisors = {
  cpu: ["1m", "1"],
  other: ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"],
} as const;
const resourceWords: Readonly<Record<string, string>> = {
  memory: "memory",
  "ephemeral-storage": "local ephemeral storage",
};

/** Validates a reference to a resource of a container. */
export const containerFieldRef =
  (use: keyof typeof podFields): Check =>
  (value, at) => {
    const resource = textAt(value, "resource");
    const errors: FieldError[] = [];
    if (use === "file" && textAt(value, "containerName") === "") errors.push(missing(`${at}.containerName`));
    else if (resource === "") errors.push(missing(`${at}.resource`));
    else if (!containerFields.includes(resource) && !/^(?:limits|requests)\.hugepages-/.test(resource)) {
      errors.push(unsupported(`${at}.resource`, resource, containerFields.toSorted()));
    }
    const divisor = textAt(value, "divisor");
    const name = resource.slice(resource.indexOf(".") + 1);
    const allowed: readonly string[] = name === "cpu" ? divisors.cpu : divisors.other;
    if (divisor === "" || divisor === "0" || allowed.includes(divisor) || errors.length > 0) return errors;
    const word = name === "cpu" ? "cpu" : (resourceWords[name] ?? "hugepages");
    const detail = `only divisor's values ${name === "cpu" ? "1m and 1" : allowed.join(", ")} are supported with the ${word} resource`;
    return [invalidValue(`${at}.divisor`, resource, detail)];
  };

const downwardFile: Check = (file, at) => {
  const [field, resource] = [valueAt(file, "fieldRef"), valueAt(file, "resourceFieldRef")];
  const both = "fieldRef and resourceFieldRef can not be specified simultaneously";
  return [
    ...required("path")(file, at),
    ...filePathErrors(textAt(file, "path"), `${at}.path`),
    ...inside("fieldRef", podFieldRef("file"))(file, at),
    ...(field !== undefined && resource !== undefined ? [invalidValue(at, "resource", both)] : []),
    ...(field === undefined ? inside("resourceFieldRef", containerFieldRef("file"))(file, at) : []),
    ...(field === undefined && resource === undefined
      ? [missing(at, "one of fieldRef and resourceFieldRef is required")]
      : []),
    ...fileMode("mode")(file, at),
  ];
};

/** Kubernetes reports errors of these files without their index. */
const downwardFiles: Check = (value, at) => objectsAt(value, "items").flatMap((file) => downwardFile(file, at));

export function tokenLifetimeErrors(value: JsonObject, at: string): FieldError[] {
  const seconds = numberAt(value, "expirationSeconds") ?? 0;
  const field = `${at}.expirationSeconds`;
  if (seconds < 600) return [invalidValue(field, seconds, "may not specify a duration less than 10 minutes")];
  return seconds > 2 ** 32 ? [invalidValue(field, seconds, "may not specify a duration larger than 2^32 seconds")] : [];
}

const projection: Check = (source, at) => {
  const volume = at.slice(0, at.lastIndexOf(".sources["));
  const sources = Object.values(source).filter(isJsonObject).length;
  return [
    ...inside("secret", required("name"), each("items", keyToPath))(source, at),
    ...inside("configMap", required("name"), each("items", keyToPath))(source, at),
    ...inside("downwardAPI", downwardFiles)(source, at),
    ...inside("serviceAccountToken", tokenLifetimeErrors, (token) => [
      ...required("path")(token, volume),
      ...filePathErrors(textAt(token, "path"), `${volume}.path`),
    ])(source, at),
    ...(sources > 1 ? [forbidden(at, "may not specify more than 1 volume type per source")] : []),
  ];
};

/** Refuses paths that two sources of a projected volume share. */
const projectedPaths: Check = (volume, at) => {
  const seen = new Set<string>();
  return objectsAt(volume, "sources").flatMap((source) => {
    const named = ["secret", "configMap"].flatMap((kind) =>
      objectsAt(source, kind, "items").map((item) => [textAt(item, "path"), textAt(source, kind, "name")] as const),
    );
    const others = objectsAt(source, "downwardAPI", "items").map(
      (item) => [textAt(item, "path"), textAt(item, "path")] as const,
    );
    return [...named, ...others].flatMap(([path, shown]) => {
      if (path === "") return [];
      if (seen.has(path)) return [invalidValue(at, shown, "conflicting duplicate paths")];
      seen.add(path);
      return [];
    });
  });
};

const hostPathTypes = [
  "",
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
];

const hostPath: Check = (value, at) => {
  const path = textAt(value, "path");
  if (path === "") return [missing(`${at}.path`)];
  const type = textAt(value, "type");
  return [
    ...backstepErrors(path, `${at}.path`),
    ...(hostPathTypes.includes(type) ? [] : [unsupported(`${at}.type`, type, hostPathTypes)]),
  ];
};

const csiDriver: Check = (value, at) => driverNameErrors(textAt(value, "driver"), `${at}.driver`);

const nfs: Check = all(required("server"), required("path"), (value, at) => {
  const path = textAt(value, "path");
  return path.startsWith("/") ? [] : [invalidValue(`${at}.path`, path, "must be an absolute path")];
});

export function driverNameErrors(name: string, at: string): FieldError[] {
  if (name === "") return [missing(at)];
  return [
    ...(name.length > 63
      ? [{ type: "FieldValueTooLong", field: at, detail: "may not be more than 63 bytes" } as const]
      : []),
    ...caselessSubdomain(name).map((detail) => invalidValue(at, name, detail)),
  ];
}

/** Checks by source. Sources that are not listed have no checks. */
const podSources: Readonly<Record<string, Check>> = {
  ...legacySources,
  configMap: all(required("name"), fileMode("defaultMode"), each("items", keyToPath)),
  csi: all(csiDriver, inside("nodePublishSecretRef", required("name"))),
  downwardAPI: all(fileMode("defaultMode"), downwardFiles),
  emptyDir: (value, at) => {
    const limit = valueAt(value, "sizeLimit");
    const isNegative = limit !== undefined && quantityOf(limit).unscaled < 0n;
    return isNegative ? [forbidden(`${at}.sizeLimit`, "SizeLimit field must be a valid resource quantity")] : [];
  },
  ephemeral: (value, at) => {
    const template = `${at}.volumeClaimTemplate`;
    if (valueAt(value, "volumeClaimTemplate") === undefined) return [missing(template)];
    return claimSpec(objectAt(value, "volumeClaimTemplate", "spec"), `${template}.spec`);
  },
  gitRepo: all(required("repository"), (value, at) =>
    relativePathErrors(textAt(value, "directory"), `${at}.directory`),
  ),
  hostPath,
  image: oneOf("pullPolicy", ["Always", "IfNotPresent", "Never"]),
  nfs,
  persistentVolumeClaim: required("claimName"),
  projected: all(fileMode("defaultMode"), each("sources", projection), projectedPaths),
  secret: all(required("secretName"), fileMode("defaultMode"), each("items", keyToPath)),
};

const csiSecrets = ["controllerPublish", "controllerExpand", "nodePublish", "nodeExpand"].map((use) =>
  inside(`${use}SecretRef`, namedRequired("name", dns1123Subdomain), namedRequired("namespace", dns1123Label)),
);

const persistentSources: Readonly<Record<string, Check>> = {
  ...legacySources,
  ...legacyPersistentSources,
  csi: all(csiDriver, required("volumeHandle"), ...csiSecrets),
  hostPath,
  local: all(required("path"), (value, at) => backstepErrors(textAt(value, "path"), `${at}.path`)),
  nfs,
};

/** In the order of validation, which decides which of two sources is reported as the extra one. */
const podSourceNames = (
  "emptyDir hostPath gitRepo gcePersistentDisk awsElasticBlockStore secret nfs iscsi glusterfs flocker " +
  "persistentVolumeClaim rbd cinder cephfs quobyte downwardAPI fc flexVolume configMap azureFile vsphereVolume " +
  "photonPersistentDisk portworxVolume azureDisk storageos projected scaleIO csi ephemeral image"
).split(" ");
export const persistentSourceNames: readonly string[] = (
  "hostPath gcePersistentDisk awsElasticBlockStore glusterfs flocker nfs rbd quobyte cephfs iscsi cinder fc " +
  "flexVolume azureFile vsphereVolume photonPersistentDisk portworxVolume azureDisk scaleIO local storageos csi"
).split(" ");

/** How Kubernetes spells these sources when it reports them as extra. */
const extraSourceNames: Readonly<Record<string, string>> = { cephfs: "cephFS", downwardAPI: "downwarAPI" };

/**
 * Requires exactly one source, and validates it.
 *
 * @param tolerated a source that Kubernetes accepts even after another one
 */
function oneSource(names: readonly string[], checks: Readonly<Record<string, Check>>, tolerated?: string): Check {
  return (value, at) => {
    const given = names.filter((name) => isJsonObject(valueAt(value, name)));
    if (given.length === 0) return [missing(at, "must specify a volume type")];
    return given.flatMap((name, index) => {
      if (index > 0 && name !== tolerated) {
        return [forbidden(`${at}.${extraSourceNames[name] ?? name}`, "may not specify more than 1 volume type")];
      }
      return (
        checks[name]?.(objectAt(value, name), `${at}.${name === "gcePersistentDisk" ? "persistentDisk" : name}`) ?? []
      );
    });
  };
}

export const persistentSource: Check = oneSource(persistentSourceNames, persistentSources, "flexVolume");

const volume: Check = all(oneSource(podSourceNames, podSources), namedRequired("name", dns1123Label));

export interface Volumes {
  readonly errors: readonly FieldError[];
  /** The names of valid volumes: mounts of invalid ones are refused too. */
  readonly usable: ReadonlyMap<string, JsonValue>;
}

export function checkVolumes(spec: JsonObject, at: string): Volumes {
  const usable = new Map<string, JsonValue>();
  const errors = objectsAt(spec, "volumes").flatMap((value, index) => {
    const field = `${below(at, "volumes")}[${index}]`;
    const name = textAt(value, "name");
    const own = [...volume(value, field), ...(usable.has(name) ? [duplicateValue(`${field}.name`, name)] : [])];
    if (own.length === 0) usable.set(name, value);
    return own;
  });
  return { errors, usable };
}

/** A key of a ConfigMap or a Secret. */
export const keySelector: Check = (value, at) => {
  const [name, key] = [textAt(value, "name"), textAt(value, "key")];
  return [
    ...dns1123Subdomain(name).map((detail) => invalidValue(`${at}.name`, name, detail)),
    ...(key === "" ? [missing(`${at}.key`)] : configKey(key).map((detail) => invalidValue(`${at}.key`, key, detail))),
  ];
};
