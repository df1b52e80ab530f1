import {
  byCodeUnit,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  valueAt,
} from "@slipway/objects";

/** The `baseline` and `restricted` Pod Security Standards, with Kubernetes' messages. */

/** `privileged`, `baseline` or `restricted`, as of a minor version of Kubernetes. */
export interface SecurityLevel {
  readonly level: string;
  readonly version: "latest" | number;
}

export interface Violation {
  /** `host namespaces` */
  readonly reason: string;
  /** `hostNetwork=true` */
  readonly detail: string;
}

interface Pod {
  readonly annotations: Readonly<Record<string, string>>;
  readonly spec: JsonObject;
  readonly security: JsonObject;
  /** In the order in which messages list them. */
  readonly containers: readonly Container[];
}

interface Container {
  readonly name: string;
  readonly own: JsonObject;
  readonly security: JsonObject;
}

interface Check {
  readonly level: "baseline" | "restricted";
  /**
   * The minor version that introduced the check.
   *
   * @default 0
   */
  readonly since?: number | undefined;
  /** A weaker check that this one overrides. */
  readonly replaces?: Check | undefined;
  find(pod: Pod, minor: number): Violation | undefined;
}

const quoted = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(", ");
const plural = (count: number, one: string, many = `${one}s`): string => (count === 1 ? one : many);
const sorted = (values: Iterable<string>): readonly string[] => [...new Set(values)].sort(byCodeUnit);
/** `containers "a", "b"` */
const named = (names: readonly string[]): string => `${plural(names.length, "container")} ${quoted(names)}`;
/** `pod and container "a"` */
const setters = (isPod: boolean, names: readonly string[]): string =>
  [...(isPod ? ["pod"] : []), ...(names.length === 0 ? [] : [named(names)])].join(" and ");

const namesOf = (containers: readonly Container[]): readonly string[] => containers.map(({ name }) => name);

const isWindows = ({ spec }: Pod): boolean => textAt(spec, "os", "name") === "windows";
/** Root inside a user namespace is unprivileged on the host. */
const hasOwnUsers = ({ spec }: Pod, minor: number): boolean => minor >= 35 && valueAt(spec, "hostUsers") === false;

const appArmorKey = "container.apparmor.security.beta.kubernetes.io/";

const appArmor: Check = {
  level: "baseline",
  find({ annotations, security, containers }) {
    const typeOf = (holder: JsonObject): string | undefined => {
      const profile = valueAt(holder, "appArmorProfile");
      const type = textAt(profile, "type");
      return profile === undefined || ["RuntimeDefault", "Localhost"].includes(type) ? undefined : type;
    };
    const ofPod = typeOf(security);
    const bad = containers.filter((each) => typeOf(each.security) !== undefined);
    const notes = Object.entries(annotations)
      .filter(([key, value]) => key.startsWith(appArmorKey) && !/^$|^runtime\/default$|^localhost\//.test(value))
      .map(([key, value]) => `${key}=${JSON.stringify(value)}`);
    const types = sorted([ofPod, ...bad.map((each) => typeOf(each.security))].filter((type) => type !== undefined));
    const values = [...types, ...sorted(notes)];
    if (values.length === 0) return undefined;
    const who = [
      setters(ofPod !== undefined, namesOf(bad)),
      notes.length === 0 ? "" : plural(notes.length, "annotation"),
    ];
    return {
      reason: plural(values.length, "forbidden AppArmor profile"),
      detail: `${who.filter(Boolean).join(" and ")} must not set AppArmor profile type to ${quoted(values)}`,
    };
  },
};

const defaultCapabilities =
  "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT".split(
    " ",
  );

function addedBeyond(containers: readonly Container[], allowed: readonly string[]): string | undefined {
  const extra = ({ security }: Container): readonly string[] =>
    textsAt(security, "capabilities", "add").filter((name) => !allowed.includes(name));
  const bad = containers.filter((each) => extra(each).length > 0);
  if (bad.length === 0) return undefined;
  const capabilities = quoted(sorted(bad.flatMap(extra)));
  return `${named(namesOf(bad))} must not include ${capabilities} in securityContext.capabilities.add`;
}

const capabilities: Check = {
  level: "baseline",
  find({ containers }) {
    const detail = addedBeyond(containers, defaultCapabilities);
    return detail === undefined ? undefined : { reason: "non-default capabilities", detail };
  },
};

const hostNamespaces: Check = {
  level: "baseline",
  find({ spec }) {
    const shared = ["hostNetwork", "hostPID", "hostIPC"].filter((name) => valueAt(spec, name) === true);
    const detail = shared.map((name) => `${name}=true`).join(", ");
    return detail === "" ? undefined : { reason: "host namespaces", detail };
  },
};

const hostPaths: Check = {
  level: "baseline",
  find({ spec }) {
    const volumes = objectsAt(spec, "volumes").filter(({ hostPath }) => hostPath !== undefined);
    if (volumes.length === 0) return undefined;
    const names = volumes.map((volume) => textAt(volume, "name"));
    return { reason: "hostPath volumes", detail: `${plural(names.length, "volume")} ${quoted(names)}` };
  },
};

const hostPorts: Check = {
  level: "baseline",
  find({ containers }) {
    const portsOf = ({ own }: Container): readonly string[] =>
      objectsAt(own, "ports").flatMap((port) =>
        numberAt(port, "hostPort") ? [String(numberAt(port, "hostPort"))] : [],
      );
    const bad = containers.filter((each) => portsOf(each).length > 0);
    if (bad.length === 0) return undefined;
    const ports = sorted(bad.flatMap(portsOf));
    const uses = `${plural(bad.length, "uses", "use")} ${plural(ports.length, "hostPort")} ${ports.join(", ")}`;
    return { reason: "hostPort", detail: `${named(namesOf(bad))} ${uses}` };
  },
};

const probeHosts: Check = {
  level: "baseline",
  since: 34,
  find({ containers }) {
    const hostsOf = ({ own }: Container): readonly string[] =>
      [["livenessProbe"], ["readinessProbe"], ["startupProbe"], ["lifecycle", "postStart"], ["lifecycle", "preStop"]]
        .flatMap((path) => ["httpGet", "tcpSocket"].map((way) => textAt(own, ...path, way, "host")))
        .filter(Boolean);
    const bad = containers.filter((each) => hostsOf(each).length > 0);
    if (bad.length === 0) return undefined;
    const hosts = sorted(bad.flatMap(hostsOf));
    const uses = `${plural(bad.length, "uses", "use")} ${plural(hosts.length, "probe or lifecycle host")} ${quoted(hosts)}`;
    return { reason: "probe or lifecycle host", detail: `${named(sorted(namesOf(bad)))} ${uses}` };
  },
};

const privileged: Check = {
  level: "baseline",
  find({ containers }) {
    const bad = containers.filter(({ security }) => security.privileged === true);
    const detail = `${named(namesOf(bad))} must not set securityContext.privileged=true`;
    return bad.length === 0 ? undefined : { reason: "privileged", detail };
  },
};

function unmasked({ containers }: Pod): Violation | undefined {
  const bad = containers.filter(({ security }) => (valueAt(security, "procMount") ?? "Default") !== "Default");
  if (bad.length === 0) return undefined;
  const types = quoted(sorted(bad.map(({ security }) => textAt(security, "procMount"))));
  return { reason: "procMount", detail: `${named(namesOf(bad))} must not set securityContext.procMount to ${types}` };
}

const procMount: Check = {
  level: "baseline",
  find: (pod, minor) => (hasOwnUsers(pod, minor) ? undefined : unmasked(pod)),
};

const seLinux: Check = {
  level: "baseline",
  find({ security, containers }, minor) {
    const types = [
      "",
      "container_t",
      "container_init_t",
      "container_kvm_t",
      ...(minor >= 31 ? ["container_engine_t"] : []),
    ];
    const isBad = (options: JsonObject): boolean =>
      !types.includes(textAt(options, "type")) || textAt(options, "user") !== "" || textAt(options, "role") !== "";
    const optionsOf = (holder: JsonObject): JsonObject => objectAt(holder, "seLinuxOptions");
    const bad = containers.filter((each) => isBad(optionsOf(each.security)));
    const isPodBad = isBad(optionsOf(security));
    if (!isPodBad && bad.length === 0) return undefined;
    const all = [...(isPodBad ? [optionsOf(security)] : []), ...bad.map((each) => optionsOf(each.security))];
    const badTypes = sorted(all.map((options) => textAt(options, "type")).filter((type) => !types.includes(type)));
    const facts = [
      ...(badTypes.length === 0 ? [] : [`${plural(badTypes.length, "type")} ${quoted(badTypes)}`]),
      ...["user", "role"]
        .filter((name) => all.some((each) => textAt(each, name) !== ""))
        .map((name) => `${name} may not be set`),
    ];
    const who = setters(isPodBad, namesOf(bad));
    return {
      reason: "seLinuxOptions",
      detail: `${who} set forbidden securityContext.seLinuxOptions: ${facts.join("; ")}`,
    };
  },
};

const seccompKeys = [
  "seccomp.security.alpha.kubernetes.io/pod",
  "container.seccomp.security.alpha.kubernetes.io/",
] as const;
const seccompTypes = ["RuntimeDefault", "Localhost"];

function badSeccomp({ security, containers }: Pod): Violation | undefined {
  const isBad = (holder: JsonObject): boolean =>
    valueAt(holder, "seccompProfile") !== undefined && !seccompTypes.includes(textAt(holder, "seccompProfile", "type"));
  const bad = containers.filter((each) => isBad(each.security));
  if (!isBad(security) && bad.length === 0) return undefined;
  const holders = [...(isBad(security) ? [security] : []), ...bad.map((each) => each.security)];
  const types = quoted(sorted(holders.map((holder) => textAt(holder, "seccompProfile", "type"))));
  const who = setters(isBad(security), namesOf(bad));
  return { reason: "seccompProfile", detail: `${who} must not set securityContext.seccompProfile.type to ${types}` };
}

const seccomp: Check = {
  level: "baseline",
  find(pod, minor) {
    if (minor >= 19) return badSeccomp(pod);
    const keys = [seccompKeys[0], ...pod.containers.map(({ name }) => seccompKeys[1] + name)];
    const bad = keys.filter(
      (key) => !/^(?:runtime\/default|docker\/default|localhost\/.*)$/.test(pod.annotations[key] ?? "runtime/default"),
    );
    const notes = sorted(bad.map((key) => `${key}=${JSON.stringify(pod.annotations[key])}`));
    const detail = `forbidden ${plural(notes.length, "annotation")} ${notes.join(", ")}`;
    return notes.length === 0 ? undefined : { reason: "seccompProfile", detail };
  },
};

/** Safe sysctls, each with the minor version that first allowed it. */
const sysctls: Readonly<Record<string, number>> = {
  "kernel.shm_rmid_forced": 0,
  "net.ipv4.ip_local_port_range": 0,
  "net.ipv4.tcp_syncookies": 0,
  "net.ipv4.ping_group_range": 0,
  "net.ipv4.ip_unprivileged_port_start": 0,
  "net.ipv4.ip_local_reserved_ports": 27,
  "net.ipv4.tcp_keepalive_time": 29,
  "net.ipv4.tcp_fin_timeout": 29,
  "net.ipv4.tcp_keepalive_intvl": 29,
  "net.ipv4.tcp_keepalive_probes": 29,
  "net.ipv4.tcp_rmem": 32,
  "net.ipv4.tcp_wmem": 32,
  "net.ipv4.tcp_slow_start_after_idle": 37,
  "net.ipv4.tcp_notsent_lowat": 37,
};

const forbiddenSysctls: Check = {
  level: "baseline",
  find({ security }, minor) {
    const names = objectsAt(security, "sysctls").map((each) => textAt(each, "name"));
    const bad = names.filter((name) => minor < (sysctls[name] ?? Number.POSITIVE_INFINITY));
    return bad.length === 0 ? undefined : { reason: "forbidden sysctls", detail: bad.join(", ") };
  },
};

const windowsHostProcess: Check = {
  level: "baseline",
  find({ security, containers }) {
    const isBad = (holder: JsonObject): boolean => valueAt(holder, "windowsOptions", "hostProcess") === true;
    const who = setters(isBad(security), namesOf(containers.filter((each) => isBad(each.security))));
    const detail = `${who} must not set securityContext.windowsOptions.hostProcess=true`;
    return who === "" ? undefined : { reason: "hostProcess", detail };
  },
};

const privilegeEscalation: Check = {
  level: "restricted",
  since: 8,
  find(pod, minor) {
    const bad = pod.containers.filter(({ security }) => security.allowPrivilegeEscalation !== false);
    if (bad.length === 0 || (minor >= 25 && isWindows(pod))) return undefined;
    const detail = `${named(namesOf(bad))} must set securityContext.allowPrivilegeEscalation=false`;
    return { reason: "allowPrivilegeEscalation != false", detail };
  },
};

const fewCapabilities: Check = {
  level: "restricted",
  since: 22,
  replaces: capabilities,
  find(pod, minor) {
    if (minor >= 25 && isWindows(pod)) return undefined;
    const keeping = pod.containers.filter(({ security }) => !textsAt(security, "capabilities", "drop").includes("ALL"));
    const details = [
      keeping.length === 0
        ? undefined
        : `${named(namesOf(keeping))} must set securityContext.capabilities.drop=["ALL"]`,
      addedBeyond(pod.containers, ["NET_BIND_SERVICE"]),
    ].filter((detail) => detail !== undefined);
    return details.length === 0 ? undefined : { reason: "unrestricted capabilities", detail: details.join("; ") };
  },
};

const alwaysMasked: Check = { level: "restricted", since: 35, replaces: procMount, find: unmasked };

const volumeTypes = "configMap csi downwardAPI emptyDir ephemeral image persistentVolumeClaim projected secret".split(
  " ",
);

const fewVolumes: Check = {
  level: "restricted",
  replaces: hostPaths,
  find({ spec }) {
    const bad = objectsAt(spec, "volumes").filter((volume) => !volumeTypes.some((type) => volume[type] !== undefined));
    if (bad.length === 0) return undefined;
    const names = bad.map((volume) => textAt(volume, "name"));
    const types = sorted(bad.map((volume) => Object.keys(volume).find((name) => name !== "name") ?? "unknown"));
    const uses = `${plural(names.length, "uses", "use")} ${plural(types.length, "restricted volume type")} ${quoted(types)}`;
    return { reason: "restricted volume types", detail: `${plural(names.length, "volume")} ${quoted(names)} ${uses}` };
  },
};

const nonRoot: Check = {
  level: "restricted",
  find(pod, minor) {
    if (hasOwnUsers(pod, minor)) return undefined;
    const { security, containers } = pod;
    const reason = "runAsNonRoot != true";
    const bad = containers.filter((each) => valueAt(each.security, "runAsNonRoot") === false);
    const who = setters(valueAt(security, "runAsNonRoot") === false, namesOf(bad));
    if (who !== "") return { reason, detail: `${who} must not set securityContext.runAsNonRoot=false` };
    const silent = containers.filter((each) => valueAt(each.security, "runAsNonRoot") === undefined);
    if (valueAt(security, "runAsNonRoot") === true || silent.length === 0) return undefined;
    return { reason, detail: `pod or ${named(namesOf(silent))} must set securityContext.runAsNonRoot=true` };
  },
};

const nonZeroUser: Check = {
  level: "restricted",
  since: 23,
  find(pod, minor) {
    if (hasOwnUsers(pod, minor)) return undefined;
    const isRoot = (holder: JsonObject): boolean => numberAt(holder, "runAsUser") === 0;
    const who = setters(isRoot(pod.security), namesOf(pod.containers.filter((each) => isRoot(each.security))));
    return who === "" ? undefined : { reason: "runAsUser=0", detail: `${who} must not set runAsUser=0` };
  },
};

const someSeccomp: Check = {
  level: "restricted",
  since: 19,
  replaces: seccomp,
  find(pod, minor) {
    if (minor >= 25 && isWindows(pod)) return undefined;
    const bad = badSeccomp(pod);
    if (bad !== undefined || valueAt(pod.security, "seccompProfile") !== undefined) return bad;
    const silent = pod.containers.filter(({ security }) => valueAt(security, "seccompProfile") === undefined);
    if (silent.length === 0) return undefined;
    const rule = 'must set securityContext.seccompProfile.type to "RuntimeDefault" or "Localhost"';
    return { reason: "seccompProfile", detail: `pod or ${named(namesOf(silent))} ${rule}` };
  },
};

/** In reporting order. */
const checks: readonly Check[] = [
  ...[appArmor, capabilities, hostNamespaces, hostPaths, hostPorts, probeHosts, privileged, procMount, seLinux],
  ...[seccomp, forbiddenSysctls, windowsHostProcess],
  ...[privilegeEscalation, fewCapabilities, alwaysMasked, fewVolumes, nonRoot, nonZeroUser, someSeccomp],
];

/** The last minor version that added or changed a check. */
const newestMinor = 37;

export function findViolations(
  { metadata, spec }: KubernetesObject,
  { level, version }: SecurityLevel,
): readonly Violation[] {
  if (level === "privileged") return [];
  const minor = version === "latest" ? newestMinor : Math.min(version, newestMinor);
  const own = objectAt(spec);
  const pod: Pod = {
    annotations: metadata?.annotations ?? {},
    spec: own,
    security: objectAt(own, "securityContext"),
    containers: ["initContainers", "containers", "ephemeralContainers"]
      .flatMap((list) => objectsAt(own, list))
      .map((each) => ({ name: textAt(each, "name"), own: each, security: objectAt(each, "securityContext") })),
  };
  const asked = checks.filter(
    (check) => minor >= (check.since ?? 0) && (level === "restricted" || check.level === level),
  );
  const replaced = new Set(asked.map(({ replaces }) => replaces));
  return asked.filter((check) => !replaced.has(check)).flatMap((check) => check.find(pod, minor) ?? []);
}
