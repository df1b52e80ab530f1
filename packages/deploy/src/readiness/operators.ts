/** Rules for widely used operators. These are known to report, so an object on which they are silent is not ready. */
import { findCondition, textAt, valueAt } from "@slipway/objects";
import { shortfall } from "./built-in-rules.ts";
import { byConventions, guess, olderGeneration } from "./conventions.ts";
import { describeCondition, list, type Rule, type StatusView } from "./status-view.ts";
import { failed, type Readiness, ready, waiting } from "./verdict.ts";

/** `undefined` if the object is left to the conventions. */
export function byOperator(view: StatusView): Readiness | undefined {
  return operators.find(([applies]) => applies(view))?.[1](view);
}

export function silent(message: string): Readiness {
  return { state: "waiting", message, basis: "silence" };
}

/** The conventions hold, and these conditions have to be true as well. */
function requires(operator: string, ...types: readonly string[]): (view: StatusView) => Readiness {
  return (view) => {
    const verdict = byConventions(view);
    if (verdict?.state === "waiting") return verdict;
    const type = types.find((each) => view.is(each) === undefined);
    if (type === undefined) return verdict ?? ready("Resource is Ready");
    const condition = findCondition(view.conditions, type);
    if (condition !== undefined) return guess(describeCondition(condition));
    return findCondition(view.reported, type) === undefined
      ? silent(`${operator} has not reported ${view.reported.length === 0 ? "on it" : type} yet`)
      : guess(olderGeneration(type, view));
  };
}

/** ACK does not try again after a terminal error until the spec changes. */
const ack: Rule = (view) => {
  const terminal = view.is("ACK.Terminal");
  if (terminal !== undefined) return failed(describeCondition(terminal));
  const problem = view.is("ACK.Recoverable") ?? view.is("ACK.ReferencesResolved", "False");
  if (problem !== undefined) return guess(describeCondition(problem));
  return requires("ACK", view.is("Ready") === undefined ? "ACK.ResourceSynced" : "Ready")(view);
};

/** Managed and composite resources can be in any group, but have fields that tell them apart. */
function isCrossplaneResource(view: StatusView): boolean {
  const isOfProvider =
    /\b(?:aws|azure|gcp)(?:\.m)?\.(?:crossplane|upbound)\.io$/.test(view.group) &&
    !/(?:Provider|Store)Config(?:Usage)?$/.test(view.object.kind);
  const marks = [view.spec("forProvider"), view.spec("crossplane"), view.spec("compositionRef")];
  return isOfProvider || marks.some((mark) => mark !== undefined);
}

/** `Synced=False` has the cloud's error, while `Ready` only says `Creating`. Some providers report it apart. */
const crossplane: Rule = (view) => {
  const unsynced = view.is("Synced", "False") ?? view.is("LastAsyncOperation", "False");
  if (unsynced !== undefined) return guess(describeCondition(unsynced));
  const synced = findCondition(view.reported, "Synced");
  return synced === undefined || view.isCurrent(synced)
    ? requires("Crossplane", "Ready")(view)
    : guess(olderGeneration("Synced", view));
};

/** A failed backup or WAL archive does not keep a cluster from serving. */
const postgresCluster: Rule = (view) => {
  if (view.is("cnpg.io/hibernation") !== undefined) return ready("Cluster is hibernated");
  const phase = view.text("phase");
  if (phase !== "" && phase !== "Cluster in healthy state") {
    return waiting([phase, view.text("phaseReason")].filter(Boolean).join(": "));
  }
  if (phase === "" || findCondition(view.reported, "Ready")) {
    const verdict = requires("CloudNativePG", "Ready")(view);
    if (verdict.state !== "ready") return verdict;
  }
  // The operator leaves out a count of zero.
  const isCounted = (view.status("readyInstances") ?? view.status("instances")) !== undefined;
  const want = isCounted ? Number(view.spec("instances") ?? view.count("instances")) : 0;
  const short = shortfall([["readyInstances", view.count("readyInstances"), want]]);
  return short === undefined ? ready(phase || "Resource is Ready") : waiting(short.message);
};

const postgresBackup: Rule = (view) => {
  const phase = view.text("phase");
  if (phase === "") return silent("CloudNativePG has not reported on it yet");
  if (phase === "completed") return ready("Backup is completed");
  return (phase === "failed" ? failed : waiting)([`phase is ${phase}`, view.text("error")].filter(Boolean).join(": "));
};

const postgresObject: Rule = (view) => {
  const applied = view.status("applied");
  if (applied === true) return ready("applied");
  const message = view.text("message");
  return applied === undefined && message === ""
    ? silent("CloudNativePG has not reported on it yet")
    : guess(message || "not applied");
};

/** The error of a failed issuance is in `Issuing`. cert-manager tries again later. */
const certificate: Rule = (view) => {
  const problem = view.is("Ready") === undefined ? view.is("Issuing", "False") : undefined;
  return problem === undefined ? requires("cert-manager", "Ready")(view) : guess(describeCondition(problem));
};

const gateway: Rule = (view) => {
  const verdict = requires("the gateway's controller", "Programmed")(view);
  const unresolved = view.is("ResolvedRefs", "False");
  if (verdict.state !== "ready") return verdict;
  return unresolved === undefined ? ready("Gateway is programmed") : guess(describeCondition(unresolved));
};

/** An application that is synced by hand may be out of sync for as long as its owner likes. */
const argoApplication: Rule = (view) => {
  const [health, sync] = [textAt(view.status("health"), "status"), textAt(view.status("sync"), "status")];
  const error = list(view.status("conditions")).find((each) => textAt(each, "type").endsWith("Error"));
  if (error !== undefined) return guess(`${textAt(error, "type")}: ${textAt(error, "message")}`);
  if (health === "") return silent("Argo CD has not reported on it yet");
  const operation = view.status("operationState");
  const automated = view.spec("syncPolicy", "automated");
  const isBehind = sync !== "Synced" && automated !== undefined && valueAt(automated, "enabled") !== false;
  if (health === "Healthy" && !isBehind && textAt(operation, "phase") !== "Running") return ready(`Healthy, ${sync}`);
  const message = textAt(view.status("health"), "message") || textAt(operation, "message");
  return guess([[health, sync].filter(Boolean).join(", "), message].filter(Boolean).join(": "));
};

/** Flux writes no status for these, nor for a suspended object or an OCI repository of charts. */
const staticInFlux: readonly string[] = ["Alert", "Provider", "ExternalArtifact"];

const flux: Rule = (view) => {
  const isStatic =
    staticInFlux.includes(view.object.kind) || view.spec("type") === "oci" || view.spec("suspend") === true;
  return isStatic ? undefined : requires("Flux", "Ready")(view);
};

/** `Ready` only says that an application's chart is installed. */
const cozystackApplication: Rule = (view) => {
  const down = view.is("Ready") && view.is("WorkloadsReady", "False");
  return down && guess(describeCondition(down));
};

type Matcher = (view: StatusView) => boolean;

function kinds(group: string, ...names: readonly string[]): Matcher {
  return (view) => view.group === group && names.includes(view.object.kind);
}

function groups(pattern: RegExp): Matcher {
  return (view) => pattern.test(view.group);
}

const strimziKinds = ["", "Bridge", "Connect", "Connector", "MirrorMaker2", "Topic", "User"].map(
  (end) => `Kafka${end}`,
);

const operators: readonly (readonly [Matcher, Rule])[] = [
  [groups(/\.services\.k8s\.aws$/), ack],
  [groups(/(?<!\bcore)\.cnrm\.cloud\.google\.com$/), requires("Config Connector", "Ready")],
  [kinds("pkg.crossplane.io", "Configuration", "Function", "Provider"), requires("Crossplane", "Installed", "Healthy")],
  [kinds("apiextensions.crossplane.io", "CompositeResourceDefinition"), requires("Crossplane", "Established")],
  [isCrossplaneResource, crossplane],
  [kinds("postgresql.cnpg.io", "Cluster"), postgresCluster],
  [kinds("postgresql.cnpg.io", "Backup"), postgresBackup],
  [kinds("postgresql.cnpg.io", "Database", "Publication", "Subscription"), postgresObject],
  [kinds("cert-manager.io", "Certificate"), certificate],
  [kinds("cert-manager.io", "CertificateRequest", "ClusterIssuer", "Issuer"), requires("cert-manager", "Ready")],
  [kinds("external-secrets.io", "ExternalSecret"), requires("External Secrets", "Ready")],
  [kinds("gateway.networking.k8s.io", "Gateway"), gateway],
  [kinds("gateway.networking.k8s.io", "GatewayClass"), requires("the gateway's controller", "Accepted")],
  [kinds("argoproj.io", "Application"), argoApplication],
  [kinds("argoproj.io", "ApplicationSet"), requires("Argo CD", "ResourcesUpToDate")],
  [groups(/\.toolkit\.fluxcd\.io$/), flux],
  [kinds("kafka.strimzi.io", ...strimziKinds), requires("Strimzi", "Ready")],
  [groups(/^apps\.cozystack\.io$/), cozystackApplication],
];
