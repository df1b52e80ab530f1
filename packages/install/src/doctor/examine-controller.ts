/** The checks of `slipway doctor` for the controller of kinds. */
import { hasReason } from "@slipway/controller";
import { leases } from "@slipway/controller/kinds";
import { serverVersionOf } from "@slipway/deploy/internal";
import {
  controllerLease,
  controllerName,
  controllerObjects,
  installedFormat,
  type KindDefinition,
  kindDefinitionKind,
  kindsNamespace,
  versionOfLeaseHolder,
} from "@slipway/kinds/definitions";
import {
  countInstances,
  findUnpublishedKinds,
  hasLeader,
  printable,
  readServedInstances,
  stateOf,
} from "@slipway/kinds/operations";
import { groupFailures } from "@slipway/kinds/release";
import { formatReference, type KubeClient, type KubernetesObject, objectsAt, textAt, textsAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { storedFindingsOf } from "@slipway/objects/facts";
import { listFirst } from "@slipway/objects/internal";
import { deploymentKind } from "../read-installation.ts";
import { checkPods, type Workload } from "./examine-pods.ts";
import { type Checks, error, type Finding, type Installation, warning } from "./finding.ts";

const workload: Workload = { name: controllerName, role: "controller", install: "slipway install --kinds" };
const deploymentRef = { ...deploymentKind, namespace: kindsNamespace, name: controllerName };
const leaseRef = { ...leases, ...controllerLease };
/** What every release calls itself whose controller has no version in the Lease. */
const unnamedVersion = "0.1.0";
const readLog = `kubectl logs -n ${kindsNamespace} -l app=${controllerName}`;

export const controllerChecks: Checks = {
  "controller pods": ({ client }) => checkPods({ client, namespace: kindsNamespace }, workload),
  "controller Lease": checkLease,
  "controller version": checkVersion,
  "controller CRD and roles": checkObjects,
  KindDefinitions: checkKindDefinitions,
  "unpublished kinds": checkUnpublishedKinds,
};

/**
 * Whether a controller is there or needed. One outside the cluster shows only in the Lease. The CRD proves nothing,
 * because uninstalling keeps it.
 */
export async function hasController(installation: Installation): Promise<boolean> {
  const deployment = await installation.client.get(deploymentRef);
  if (deployment !== undefined || (await leaseProblem(installation)) === undefined) return true;
  const { client } = installation;
  return (await servesKindDefinitions(client)) && (await client.listMetadata(kindDefinitionKind)).items.length > 0;
}

export async function servesKindDefinitions(client: KubeClient): Promise<boolean> {
  const { group, kind } = kindDefinitionKind;
  return (await client.kinds()).some((served) => served.group === group && served.kind === kind);
}

async function leaseProblem({ client, now }: Installation): Promise<string | undefined> {
  const lease = await client.get(leaseRef);
  if (lease === undefined) return "not found";
  const holder = printable(textAt(lease, "spec", "holderIdentity"));
  if (holder === "") return "nobody holds it";
  const renewed = textAt(lease, "spec", "renewTime");
  if (hasLeader(lease, now)) return undefined;
  return `${holder} has not renewed it${renewed === "" ? "" : ` since ${renewed}`}`;
}

async function checkLease(installation: Installation): Promise<Finding[]> {
  const problem = await leaseProblem(installation);
  if (problem === undefined) return [];
  return [
    error(
      `Lease/${controllerLease.namespace}/${controllerLease.name}: ${problem}, so no instance is changed or repaired`,
      `Run ${workload.install}, or slipway controller. If its pods already run, check this machine's clock and read their log: ${readLog}`,
    ),
  ];
}

async function checkKindDefinitions({ client }: Installation): Promise<Finding[]> {
  const { group, kind } = kindDefinitionKind;
  if (!(await servesKindDefinitions(client)))
    return [error(`${kind}.${group}: not installed, so no kind can be defined`, `Run ${workload.install}.`)];
  const definitions = (await client.list(kindDefinitionKind)).items as readonly KindDefinition[];
  const findings = definitions.flatMap((each) => checkKindDefinition(each, definitions));
  for (const definition of definitions) findings.push(...(await checkInstances(definition, client)));
  return findings;
}

async function checkUnpublishedKinds({ client }: Installation): Promise<Finding[]> {
  if (!(await servesKindDefinitions(client))) return [];
  return (await findUnpublishedKinds(client)).map((name) =>
    warning(
      `${name}: it has instances but is not published, so nothing acts on them`,
      `Run slipway apply on its module, or find the instances: kubectl get ${name} -A`,
    ),
  );
}

async function checkInstances(definition: KindDefinition, client: KubeClient): Promise<Finding[]> {
  const name = printable(definition.metadata.name ?? "");
  const remedy = `To see why: slipway kinds status ${name}`;
  try {
    const instances = await readServedInstances(definition, client);
    const failures = groupFailures(definition.spec.kind, instances);
    const stalled = failures.filter(({ isStalled }) => isStalled);
    // An instance that somebody has deleted is not down.
    const waiting = failures.filter(({ isStalled, reason }) => !isStalled && reason !== "Deleting");
    const down = Object.entries({ stalled, "not ready": waiting }).flatMap(([state, groups]) => {
      const [first] = groups;
      if (first === undefined) return [];
      const count = groups.flatMap((group) => group.instances).length;
      const example = printable(`${first.instances[0]} (${first.reason})`);
      return warning(`${name}: ${count} of ${countInstances(instances.length)} ${state}, such as ${example}`, remedy);
    });
    return instances.length === 0 ? down : [...down, ...(await checkConditions(definition, client))];
  } catch (cause) {
    if (!hasReason(cause, "Forbidden")) throw cause;
    return [
      warning(`${name}: you may not list its instances, so they were not checked`, "Run this as an administrator."),
    ];
  }
}

/** An instance stays ready while a condition of a child fails, as that of a nightly dump does. */
async function checkConditions({ metadata, spec }: KindDefinition, client: KubeClient): Promise<Finding[]> {
  const served = (await client.kinds()).find(({ group, kind }) => group === spec.group && kind === spec.kind);
  const instances = served === undefined ? [] : (await client.list(served)).items;
  const failing = instances.flatMap((instance) => {
    const found = storedFindingsOf(instance).find(({ reason }) => reason === "ConditionFailing");
    return found ? { ...refOf(instance), message: found.message } : [];
  });
  if (failing[0] === undefined) return [];
  const { namespace, name, message } = failing[0];
  const example = `${namespace && `${namespace}/`}${name}: ${message}`;
  return [
    warning(
      printable(
        `${metadata.name}: ${failing.length} of ${countInstances(instances.length)} with a failing condition, such as ${example}`,
      ),
      printable(`To see more: slipway explain ${metadata.name}/${name}${namespace && ` -n ${namespace}`}`),
    ),
  ];
}

/** Goes by the controller that leads, because an image's name need not tell its version. */
async function checkVersion({ client, now, version }: Installation): Promise<Finding[]> {
  const lease = await client.get(leaseRef);
  if (version === undefined || lease === undefined || !hasLeader(lease, now)) return [];
  const named = versionOfLeaseHolder(textAt(lease, "spec", "holderIdentity"));
  // The controller of `slipway dev` is part of its server.
  const embedded = named ? undefined : /-slipway\.(.+)/.exec((await serverVersionOf(client, {})) ?? "")?.[1];
  const running = printable(named ?? embedded ?? unnamedVersion);
  if (running === version) return [];
  const problem = `${formatReference(leaseRef)}: the controller that holds it is Slipway ${running}, but this command is ${version}`;
  if (running.localeCompare(version, "en", { numeric: true }) > 0)
    return [warning(problem, `Upgrade the slipway command to ${running}.`)];
  if (embedded !== undefined) return [warning(problem, "Restart slipway dev with this command.")];
  if ((await client.get(deploymentRef)) === undefined)
    return [warning(problem, "Restart slipway controller with this command.")];
  return [warning(problem, `Push an image of ${version} under a new tag, and run: ${workload.install} --image IMAGE`)];
}

/** A new image alone leaves the CRD and the roles as they were. */
async function checkObjects({ client }: Installation): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const wanted of controllerObjects.filter(({ kind }) => /Role$|Definition$/.test(kind))) {
    const live = await client.get(refOf(wanted));
    const lack = live && findLack(wanted, live);
    if (lack === undefined) continue;
    const problem = `${formatReference(refOf(wanted))}: it is from an earlier release, and lacks ${lack}`;
    findings.push(warning(problem, `Upgrade the controller: ${workload.install} --image IMAGE`));
  }
  return findings;
}

function findLack(wanted: KubernetesObject, live: KubernetesObject): string | undefined {
  if (installedFormat(live) < installedFormat(wanted)) return `the fields of format ${installedFormat(wanted)}`;
  const granted = new Set(rightsOf(live));
  const missing = rightsOf(wanted).filter((right) => !granted.has(right));
  return missing.length === 0 ? undefined : `the rights to ${listFirst(missing, 3)}`;
}

function rightsOf(role: KubernetesObject): string[] {
  return objectsAt(role, "rules").flatMap((rule) =>
    textsAt(rule, "resources").flatMap((resource) => textsAt(rule, "verbs").map((verb) => `${verb} ${resource}`)),
  );
}

function checkKindDefinition(definition: KindDefinition, all: readonly KindDefinition[]): Finding[] {
  const { state, reason, message } = stateOf(definition);
  if (state === "ready") return [];
  const ref = `${kindDefinitionKind.kind}/${definition.metadata.name}`;
  if (state === "unseen")
    return [warning(`${ref}: the controller has not seen its latest change`, `If that lasts, run: ${readLog}`)];
  const { kind: short, group } = definition.spec;
  const hasNamesake = all.some(({ spec }) => spec.kind === short && spec.group !== group);
  const kind = printable(hasNamesake ? `${short}.${group}` : short);
  const said = message.replace(/(?<=slipway kinds \w+ )\w+/g, (name) => (name === short ? kind : name));
  const problem = printable(`${ref}: not ready (${reason}): ${said}`);
  if (state === "reconciling") return [warning(problem, `Follow it: slipway kinds status ${kind} --watch`)];

  // Somebody chose to withdraw the revision, and the instances run the one before it.
  if (reason === "Withdrawn")
    return [warning(problem, `Apply a corrected module, or try the revision again: slipway kinds resume ${kind}`)];
  const otherwise = reason === "RolloutStopped" ? `, or go back: slipway kinds undo ${kind}` : ".";
  return [error(problem, `Correct the module and run slipway apply on it${otherwise}`)];
}
