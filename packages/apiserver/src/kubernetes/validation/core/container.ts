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
  portName,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";
import { goObject } from "../../../generic/go/internal-object.ts";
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
  named,
  namedRequired,
  notFound,
  notNegative,
  oneOf,
  oneOfRequired,
  required,
  unsupported,
  when,
} from "../checks.ts";
import { headerName, portNumber, variableName } from "../names.ts";
import { requirementErrors } from "./resource-requirements.ts";
import { containerFieldRef, keySelector, podFieldRef, subPathErrors } from "./volume-sources.ts";

/** What the checks of a container need to know about its pod. */
export interface PodSurroundings {
  readonly volumes: ReadonlyMap<string, JsonValue>;
  readonly claims: ReadonlySet<string>;
  readonly gracePeriod: number | undefined;
  readonly restartPolicy: string;
}

export function portErrors(port: JsonValue | undefined, at: string): FieldError[] {
  if (typeof port === "string") return portName(port).map((detail) => invalidValue(at, port, detail));
  const number = typeof port === "number" ? port : 0;
  return portNumber(number).map((detail) => invalidValue(at, number, detail));
}

const protocols = ["SCTP", "TCP", "UDP"] as const;

const ports: Check = (container, at) => {
  const names = new Set<string>();
  return objectsAt(container, "ports").flatMap((port, index) => {
    const field = `${at}.ports[${index}]`;
    const name = textAt(port, "name");
    const problems = name === "" ? [] : portName(name);
    const errors = problems.map((detail) => invalidValue(`${field}.name`, name, detail));
    if (problems.length === 0 && names.has(name)) errors.push(duplicateValue(`${field}.name`, name));
    if (problems.length === 0 && name !== "") names.add(name);
    const number = numberAt(port, "containerPort") ?? 0;
    errors.push(...(number === 0 ? [missing(`${field}.containerPort`)] : portErrors(number, `${field}.containerPort`)));
    const hostPort = numberAt(port, "hostPort") ?? 0;
    if (hostPort !== 0) errors.push(...portErrors(hostPort, `${field}.hostPort`));
    return [...errors, ...oneOfRequired("protocol", protocols)(port, field)];
  });
};

const variableSources = "`fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`";

const variableNameErrors = namedRequired("name", variableName);

const variable: Check = (value, at) => {
  const source = valueAt(value, "valueFrom");
  const errors = variableNameErrors(value, at);
  if (!isJsonObject(source)) return errors;
  const field = `${at}.valueFrom`;
  const given = Object.values(source).filter(isJsonObject).length;
  const problem =
    given === 0
      ? `must specify one of: ${variableSources}`
      : textAt(value, "value") !== ""
        ? "may not be specified when `value` is not empty"
        : given > 1
          ? "may not have more than one field specified at a time"
          : undefined;
  return [
    ...errors,
    ...inside("fieldRef", podFieldRef("variable"))(source, field),
    ...inside("resourceFieldRef", containerFieldRef("variable"))(source, field),
    ...inside("configMapKeyRef", keySelector)(source, field),
    ...inside("secretKeyRef", keySelector)(source, field),
    ...inside("fileKeyRef", required("key"), required("volumeName"), required("path"))(source, field),
    ...(problem === undefined ? [] : [invalidValue(field, "", problem)]),
  ];
};

/** Kubernetes reports the last two errors at the list, not at the item. */
const variablesFrom: Check = (container, at) =>
  objectsAt(container, "envFrom").flatMap((source, index) => {
    const field = `${at}.envFrom[${index}]`;
    const given = ["configMapRef", "secretRef"].filter((name) => isJsonObject(valueAt(source, name)));
    return [
      ...named("prefix", variableName)(source, field),
      ...given.flatMap((name) => namedRequired("name", dns1123Subdomain)(objectAt(source, name), `${field}.${name}`)),
      ...(given.length === 0
        ? [invalidValue(`${at}.envFrom`, "", "must specify one of: `configMapRef` or `secretRef`")]
        : []),
      ...(given.length > 1
        ? [invalidValue(`${at}.envFrom`, "", "may not have more than one field specified at a time")]
        : []),
    ];
  });

/** Kubernetes reports some of these errors at the list, without an index. */
function mountErrors(container: JsonObject, at: string, volumes: PodSurroundings["volumes"]): FieldError[] {
  const list = `${at}.volumeMounts`;
  const devices = objectsAt(container, "volumeDevices");
  const paths = new Set<string>();
  return objectsAt(container, "volumeMounts").flatMap((mount, index) => {
    const field = `${list}[${index}]`;
    const [name, path] = [textAt(mount, "name"), textAt(mount, "mountPath")];
    const [subPath, expression] = [textAt(mount, "subPath"), textAt(mount, "subPathExpr")];
    const errors: FieldError[] = [];
    if (name === "") errors.push(missing(`${field}.name`));
    if (!volumes.has(name)) errors.push(notFound(`${field}.name`, name));
    if (path === "") errors.push(missing(`${field}.mountPath`));
    if (paths.has(path)) errors.push(invalidValue(`${field}.mountPath`, path, "must be unique"));
    paths.add(path);
    if (devices.some((device) => textAt(device, "name") === name)) {
      errors.push(invalidValue(`${field}.name`, name, "must not already exist in volumeDevices"));
    }
    if (devices.some((device) => textAt(device, "devicePath") === path)) {
      errors.push(invalidValue(`${field}.mountPath`, path, "must not already exist as a path in volumeDevices"));
    }
    if (subPath !== "") errors.push(...subPathErrors(subPath, `${list}.subPath`));
    if (expression !== "") {
      const both = "subPathExpr and subPath are mutually exclusive";
      if (subPath !== "") errors.push(invalidValue(`${field}.subPathExpr`, expression, both));
      errors.push(...subPathErrors(expression, `${list}.subPathExpr`));
    }
    return [...errors, ...propagationErrors(mount, container, list)];
  });
}

function propagationErrors(mount: JsonObject, container: JsonObject, list: string): FieldError[] {
  const propagation = textAt(mount, "mountPropagation");
  const readOnly = textAt(mount, "recursiveReadOnly");
  const errors = [
    ...oneOf("mountPropagation", ["Bidirectional", "HostToContainer", "None"])(mount, list),
    ...oneOf("recursiveReadOnly", ["Disabled", "Enabled", "IfPossible"])(mount, list),
  ];
  if (propagation === "Bidirectional" && valueAt(container, "securityContext", "privileged") !== true) {
    const detail = "Bidirectional mount propagation is available only to privileged containers";
    errors.push(forbidden(`${list}.mountPropagation`, detail));
  }
  if (readOnly === "Enabled" || readOnly === "IfPossible") {
    const field = `${list}.recursiveReadOnly`;
    if (mount.readOnly !== true) errors.push(forbidden(field, "may only be specified when readOnly is true"));
    if (propagation !== "" && propagation !== "None") {
      errors.push(forbidden(field, "may only be specified when mountPropagation is None or not specified"));
    }
  }
  return errors;
}

function deviceErrors(container: JsonObject, at: string, volumes: PodSurroundings["volumes"]): FieldError[] {
  const names = new Set<string>();
  return objectsAt(container, "volumeDevices").flatMap((device, index) => {
    const field = `${at}.volumeDevices[${index}]`;
    const name = textAt(device, "name");
    const volume = volumes.get(name);
    const errors: FieldError[] = [];
    if (name === "") errors.push(missing(`${field}.name`));
    if (names.has(name)) errors.push(invalidValue(`${field}.name`, name, "must be unique"));
    names.add(name);
    const isBlock = valueAt(volume, "persistentVolumeClaim") ?? valueAt(volume, "ephemeral");
    const detail = "can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode";
    if (volume === undefined) errors.push(notFound(`${field}.name`, name));
    else if (isBlock === undefined) errors.push(invalidValue(`${field}.name`, name, detail));
    return [...errors, ...required("devicePath")(device, field)];
  });
}

const httpGet: Check = all(
  required("path"),
  (value, at) => portErrors(valueAt(value, "port"), `${at}.port`),
  (value, at) => {
    const scheme = textAt(value, "scheme");
    return scheme === "HTTP" || scheme === "HTTPS" ? [] : [unsupported(`${at}.scheme`, scheme, ["HTTP", "HTTPS"])];
  },
  (value, at) =>
    objectsAt(value, "httpHeaders").flatMap((header) => {
      const name = textAt(header, "name");
      return headerName(name).map((detail) => invalidValue(`${at}.httpHeaders`, name, detail));
    }),
);

const port: Check = (value, at) => portErrors(valueAt(value, "port"), `${at}.port`);

const handler =
  (gracePeriod: number | undefined): Check =>
  (value, at) => {
    const sleep: Check = (action, place) => {
      const seconds = numberAt(action, "seconds") ?? 0;
      if (gracePeriod === undefined || (seconds >= 0 && seconds <= gracePeriod)) return [];
      const detail = `must be non-negative and less than terminationGracePeriodSeconds (${gracePeriod})`;
      return [invalidValue(place, seconds, detail)];
    };
    const actions = { exec: required("command"), httpGet, tcpSocket: port, grpc: port, sleep };
    const given = Object.entries(actions).filter(([name]) => isJsonObject(valueAt(value, name)));
    if (given.length === 0) return [missing(at, "must specify a handler type")];
    return given.flatMap(([name, check], index) =>
      index > 0
        ? [forbidden(`${at}.${name}`, "may not specify more than 1 handler type")]
        : check(objectAt(value, name), `${at}.${name}`),
    );
  };

const probeNames = ["livenessProbe", "readinessProbe", "startupProbe"] as const;

const probe =
  (name: (typeof probeNames)[number], gracePeriod: number | undefined): Check =>
  (value, at) => {
    const grace = numberAt(value, "terminationGracePeriodSeconds");
    const successes = numberAt(value, "successThreshold") ?? 0;
    const errors = [
      ...handler(gracePeriod)(value, at),
      ...notNegative(
        "initialDelaySeconds",
        "timeoutSeconds",
        "periodSeconds",
        "successThreshold",
        "failureThreshold",
      )(value, at),
    ];
    const field = `${at}.terminationGracePeriodSeconds`;
    if (grace !== undefined && grace <= 0) errors.push(invalidValue(field, grace, "must be greater than 0"));
    if (name === "readinessProbe") {
      if (grace !== undefined) errors.push(invalidValue(field, grace, "must not be set for readinessProbes"));
    } else if (successes !== 1) {
      errors.push(invalidValue(`${at}.successThreshold`, successes, "must be 1"));
    }
    return errors;
  };

const lifecycle = ({ gracePeriod }: PodSurroundings): Check =>
  all(inside("postStart", handler(gracePeriod)), inside("preStop", handler(gracePeriod)));

export const userId =
  (name: string): Check =>
  (value, at) => {
    const id = numberAt(value, name);
    if (id === undefined || (id >= 0 && id <= 2_147_483_647)) return [];
    return [invalidValue(below(at, name), id, "must be between 0 and 2147483647, inclusive")];
  };

export const seccompProfile: Check = (value, at) => {
  const type = textAt(value, "type");
  const profile = valueAt(value, "localhostProfile");
  const field = `${at}.localhostProfile`;
  const errors =
    type === ""
      ? [missing(`${at}.type`, "type is required when seccompProfile is set")]
      : oneOf("type", ["Localhost", "RuntimeDefault", "Unconfined"])(value, at);
  if (type !== "Localhost") {
    if (profile === undefined) return errors;
    return [
      ...errors,
      invalidValue(field, goObject(value, "core.SeccompProfile"), "can only be set when seccomp type is Localhost"),
    ];
  }
  if (typeof profile !== "string") return [...errors, missing(field, "must be set when seccomp type is Localhost")];
  return [...errors, ...subPathErrors(profile, field)];
};

export const appArmorProfile: Check = (value, at) => {
  const type = textAt(value, "type");
  const profile = valueAt(value, "localhostProfile");
  const field = `${at}.localhostProfile`;
  if (type === "") return [missing(`${at}.type`, "type is required when appArmorProfile is set")];
  if (type === "Localhost") {
    if (typeof profile !== "string" || profile === "") {
      return [missing(field, "must be set when AppArmor type is Localhost")];
    }
    return profile.trim() === profile ? [] : [invalidValue(field, profile, "must not be padded with whitespace")];
  }
  const errors = oneOf("type", ["Localhost", "RuntimeDefault", "Unconfined"])(value, at);
  const detail = "can only be set when AppArmor type is Localhost";
  return profile === undefined || errors.length > 0 ? errors : [invalidValue(field, profile, detail)];
};

const securityContext: Check = all(
  userId("runAsUser"),
  userId("runAsGroup"),
  oneOf("procMount", ["Default", "Unmasked"]),
  inside("seccompProfile", seccompProfile),
  when(
    (context) => context.allowPrivilegeEscalation === false,
    (context, at) => {
      const shown = (): JsonValue => goObject(context, "core.SecurityContext");
      const start = "cannot set `allowPrivilegeEscalation` to false and";
      const addsAdmin = textsAt(context, "capabilities", "add").includes("CAP_SYS_ADMIN");
      return [
        ...(context.privileged === true ? [invalidValue(at, shown(), `${start} \`privileged\` to true`)] : []),
        ...(addsAdmin ? [invalidValue(at, shown(), `${start} \`capabilities.Add\` CAP_SYS_ADMIN`)] : []),
      ];
    },
  ),
  inside("appArmorProfile", appArmorProfile),
);

const resizePolicy = (container: JsonObject, at: string, pod: PodSurroundings): FieldError[] => {
  const seen = new Set<string>();
  const list = `${at}.resizePolicy`;
  return objectsAt(container, "resizePolicy").flatMap((policy, index) => {
    const name = textAt(policy, "resourceName");
    const errors = seen.has(name) ? [duplicateValue(`${list}[${index}]`, name)] : [];
    seen.add(name);
    if (name === "") errors.push(missing(list));
    else if (name !== "cpu" && name !== "memory") errors.push(unsupported(list, name, ["cpu", "memory"]));
    const restart = textAt(policy, "restartPolicy");
    const known = ["NotRequired", "RestartContainer"];
    if (restart === "") errors.push(missing(list));
    else if (!known.includes(restart)) errors.push(unsupported(list, restart, known));
    if (pod.restartPolicy === "Never" && restart !== "NotRequired") {
      errors.push(invalidValue(list, restart, "must be 'NotRequired' when pod `restartPolicy` is 'Never'"));
    }
    return errors;
  });
};

const terminationPolicies = ["File", "FallbackToLogsOnError"] as const;

function commonErrors(container: JsonObject, at: string, pod: PodSurroundings): FieldError[] {
  return [
    ...required("name")(container, at),
    ...named("name", dns1123Label)(container, at),
    ...required("image")(container, at),
    ...oneOfRequired("terminationMessagePolicy", terminationPolicies)(container, at),
    ...ports(container, at),
    ...each("env", variable)(container, at),
    ...variablesFrom(container, at),
    ...mountErrors(container, at, pod.volumes),
    ...deviceErrors(container, at, pod.volumes),
    ...oneOfRequired("imagePullPolicy", ["Always", "IfNotPresent", "Never"])(container, at),
    ...requirementErrors(objectAt(container, "resources"), `${at}.resources`, pod.claims),
    ...resizePolicy(container, at, pod),
    ...inside("securityContext", securityContext)(container, at),
  ];
}

function runningErrors(container: JsonObject, at: string, pod: PodSurroundings): FieldError[] {
  return [
    ...inside("lifecycle", lifecycle(pod))(container, at),
    ...probeNames.flatMap((name) => inside(name, probe(name, pod.gracePeriod))(container, at)),
  ];
}

const restartPolicies = ["Always", "Never", "OnFailure"] as const;

const restartActions = ["Restart", "RestartAllContainers"] as const;

const restartRule: Check = (rule, at) => {
  const action = textAt(rule, "action");
  const isKnown = (restartActions as readonly string[]).includes(action);
  return [
    ...(isKnown ? [] : [unsupported(`${at}.action`, action, restartActions)]),
    ...(valueAt(rule, "exitCodes") === undefined ? [missing(`${at}.exitCodes`, "must be specified")] : []),
    ...inside("exitCodes", oneOf("operator", ["In", "NotIn"]))(rule, at),
  ];
};

const restartPolicy: Check = (container, at) => {
  const hasRules = objectsAt(container, "restartPolicyRules").length > 0;
  const isMissing = hasRules && valueAt(container, "restartPolicy") === undefined;
  return [
    ...(isMissing ? [missing(`${at}.restartPolicy`, "must specify restartPolicy when restart rules are used")] : []),
    ...oneOf("restartPolicy", restartPolicies)(container, at),
    ...each("restartPolicyRules", restartRule)(container, at),
  ];
};

/** Refuses host ports that are used twice. */
function hostPortErrors(containers: readonly (readonly [container: JsonObject, at: string])[]): FieldError[] {
  const taken = new Set<string>();
  return containers.flatMap(([container, at]) =>
    objectsAt(container, "ports").flatMap((port, index) => {
      const number = numberAt(port, "hostPort") ?? 0;
      if (number === 0) return [];
      const place = `${textAt(port, "protocol")}/${textAt(port, "hostIP")}/${number}`;
      if (taken.has(place)) return [duplicateValue(`${at}.ports[${index}].hostPort`, place)];
      taken.add(place);
      return [];
    }),
  );
}

export function containersErrors(spec: JsonObject, at: string, pod: PodSurroundings): FieldError[] {
  const list = below(at, "containers");
  const containers = objectsAt(spec, "containers");
  if (containers.length === 0) return [missing(list)];
  const names = new Set<string>();
  const errors = containers.flatMap((container, index) => {
    const field = `${list}[${index}]`;
    const name = textAt(container, "name");
    const isRepeated = names.has(name);
    names.add(name);
    return [
      ...commonErrors(container, field, pod),
      ...(isRepeated ? [duplicateValue(`${field}.name`, name)] : []),
      ...runningErrors(container, field, pod),
      ...restartPolicy(container, field),
    ];
  });
  return [...errors, ...hostPortErrors(containers.map((container, index) => [container, `${list}[${index}]`]))];
}

export function initContainersErrors(spec: JsonObject, at: string, pod: PodSurroundings): FieldError[] {
  const list = below(at, "initContainers");
  const names = new Set(objectsAt(spec, "containers").map((container) => textAt(container, "name")));
  return objectsAt(spec, "initContainers").flatMap((container, index) => {
    const field = `${list}[${index}]`;
    const name = textAt(container, "name");
    const isRepeated = names.has(name);
    if (name !== "") names.add(name);
    const isSidecar = textAt(container, "restartPolicy") === "Always";
    const detail = "may not be set for init containers without restartPolicy=Always";
    const idle = ["lifecycle", ...probeNames].filter((member) => valueAt(container, member) !== undefined);
    return [
      ...commonErrors(container, field, pod),
      ...restartPolicy(container, field),
      ...(isRepeated ? [duplicateValue(`${field}.name`, name)] : []),
      // Kubernetes checks each container alone, and reports it as the first one.
      ...hostPortErrors([[container, `${list}[0]`]]),
      ...(isSidecar
        ? runningErrors(container, field, pod)
        : idle.map((member) => forbidden(`${field}.${member}`, detail))),
    ];
  });
}

const ephemeralMembers = new Set(
  (
    "name image command args workingDir envFrom env volumeMounts volumeDevices terminationMessagePath " +
    "terminationMessagePolicy imagePullPolicy securityContext stdin stdinOnce tty targetContainerName restartPolicy"
  ).split(" "),
);

export function ephemeralContainersErrors(spec: JsonObject, at: string, pod: PodSurroundings): FieldError[] {
  const others = [...objectsAt(spec, "containers"), ...objectsAt(spec, "initContainers")].map(({ name }) => name);
  const names = new Set(others);
  return objectsAt(spec, "ephemeralContainers").flatMap((container, index) => {
    const field = `${below(at, "ephemeralContainers")}[${index}]`;
    const isRepeated = names.has(container.name);
    names.add(container.name);
    const target = textAt(container, "targetContainerName");
    const unusual = Object.keys(container).filter(
      (name) =>
        !ephemeralMembers.has(name) &&
        Object.keys(objectAt(container, name)).length + objectsAt(container, name).length > 0,
    );
    return [
      ...commonErrors(container, field, pod),
      ...(isRepeated ? [duplicateValue(`${field}.name`, textAt(container, "name"))] : []),
      ...(target === "" || others.includes(target) ? [] : [notFound(`${field}.targetContainerName`, target)]),
      ...unusual.map((name) => forbidden(`${field}.${name}`, "cannot be set for an Ephemeral Container")),
      ...objectsAt(container, "volumeMounts").flatMap((mount, place) => {
        const hasSubPath = textAt(mount, "subPath") !== "";
        const detail = "cannot be set for an Ephemeral Container";
        return hasSubPath ? [forbidden(`${field}.volumeMounts[${place}].subPath`, detail)] : [];
      }),
    ];
  });
}
