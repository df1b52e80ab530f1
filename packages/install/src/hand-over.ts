import type { DeploySet } from "@slipway/deploy";
import { deleteRecord, ownerOf, readRecord } from "@slipway/deploy/internal";
import { fieldManagerOf } from "@slipway/deploy/set";
import {
  type Compiled,
  formatObjectKey,
  formatReference,
  type KubeClient,
  type KubernetesObject,
  type ObjectRef,
  objectsAt,
  SlipwayError,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { charts, type Part } from "./manifests/charts.ts";
import { deploymentKind } from "./read-installation.ts";

interface HandOver {
  readonly part: Part;
  readonly set: DeploySet;
  /** The part's objects. A local controller has created some of them, and keeps no record. */
  readonly compiled: readonly Compiled[];
  readonly client: KubeClient;
}

/**
 * Gives what `slipway install` or a local controller has created to a Helm release with the chart's name, and forgets the set.
 * Helm's `--take-ownership` would leave the set as a second owner of every field, so that no upgrade could remove one.
 * It changes only metadata, and may be repeated.
 */
export async function handOverToHelm({
  part,
  set,
  compiled,
  client,
}: HandOver): Promise<{ release: string; objects: readonly ObjectRef[] }> {
  const [release, manager] = [charts[part].name, fieldManagerOf(set)];
  const stored = await readRecord(client, set);
  const objects: ObjectRef[] = [];
  const refs = compiled.map(({ value }) => refOf(value.toJSON() as KubernetesObject));
  const keys = new Set(refs.map(formatObjectKey));
  const [dropped] = [...stored.record].filter(([key]) => !keys.has(key));
  if (dropped !== undefined) {
    const fact = `${formatReference(dropped[1].ref)} is installed, but not in the chart with these values, so nobody would own it`;
    throw new SlipwayError(`${fact}. Hand over without new values, and pass them to Helm afterwards.`, {
      code: "USAGE",
    });
  }
  for (const ref of refs.filter(({ kind }) => kind !== "Namespace")) {
    const live = await client.get(ref);
    const entries = objectsAt(live, "metadata", "managedFields");
    // An object without fields of its own, such as a ServiceAccount, has no manager.
    const isOurs = entries.some((entry) => entry.manager === manager);
    if (live === undefined || (!isOurs && ownerOf(live, manager) !== undefined)) continue;
    const hasHelm = entries.some((entry) => entry.manager === "helm" && entry.operation === "Apply");
    const marks = { "meta.helm.sh/release-name": release, "meta.helm.sh/release-namespace": set.namespace };
    const changes = {
      labels: { ...live.metadata.labels, "app.kubernetes.io/managed-by": "Helm" },
      annotations: { ...marks, ...live.metadata.annotations },
      managedFields: hasHelm
        ? entries.filter((entry) => entry.manager !== manager)
        : entries.map((entry) => (entry.manager === manager ? { ...entry, manager: "helm" } : entry)),
    };
    const operations = Object.entries(changes).map(
      ([name, value]) => ({ op: "add", path: `/metadata/${name}`, value }) as const,
    );
    await client.patch(ref, operations, { fieldManager: "helm" });
    objects.push(ref);
  }
  await deleteRecord(client, set, stored, {});
  return { release, objects };
}

/** @throws {SlipwayError} `USAGE` if Helm manages a part, so that deleting its set would remove nothing. */
export async function refuseHelmRelease(part: Part, namespace: string, client: KubeClient): Promise<void> {
  const name = charts[part].workload;
  const live = await client.get({ ...deploymentKind, namespace, name });
  const release = live?.metadata.annotations?.["meta.helm.sh/release-name"];
  if (release === undefined) return;
  const fact = `Deployment/${namespace}/${name} belongs to the Helm release ${JSON.stringify(release)}`;
  throw new SlipwayError(`${fact}. Remove it with helm uninstall.`, { code: "USAGE" });
}
