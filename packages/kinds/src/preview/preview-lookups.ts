/** Finds the pods that restart because their instance looks up a relative's Secret or ConfigMap, and renders again when that changes. */
import { controllerOf } from "@slipway/controller";
import { mapBounded, type Reader, refOfChild } from "@slipway/deploy/engine";
import {
  formatObjectKey,
  type KubeClient,
  type KubernetesObject,
  type ObjectKey,
  type ObjectRef,
  parseApiVersion,
} from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { keyOf } from "@slipway/objects/facts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { unlessUnreadable } from "../operations/read-linked.ts";
import { recordedChildren } from "../record/children.ts";
import { isInstancePaused } from "../release/stored/instance.ts";
import type { Renderer } from "../render/renderer.ts";
import type { InstancePreview } from "./instances/preview.ts";
import { previewInstance } from "./instances/preview-instance.ts";
import { loadChildren } from "./instances/preview-nested.ts";
import { PublishedKinds } from "./published-kinds.ts";

/** A workload that restarts because of a Secret or a ConfigMap which is no child of its instance. */
export interface ConfigFollower {
  readonly instance: ObjectRef;
  readonly workload: ObjectRef;
  readonly source: ObjectKey;
  /** The workload's name and its masked form, if it holds a secret. @default none */
  readonly maskedNames?: InstancePreview["maskedNames"];
}

/** A client that remembers what the dry runs of Secrets and ConfigMaps have answered. */
export interface PlanningClient extends KubeClient {
  readonly upcoming: ReadonlyMap<ObjectKey, KubernetesObject>;
}

export interface PlanAccess {
  /** The client that the previews have used. */
  readonly client: PlanningClient;
  readonly reader: Reader;
  readonly renderer: Renderer;
  readonly signal: AbortSignal;
}

export function isSecretOrConfigMap({ group, kind }: ObjectRef): boolean {
  return group === "" && (kind === "Secret" || kind === "ConfigMap");
}

export function planningClient(client: KubeClient): PlanningClient {
  const upcoming = new Map<ObjectKey, KubernetesObject>();
  const apply: KubeClient["apply"] = async (object, options) => {
    const answer = await client.apply(object, options);
    if (isSecretOrConfigMap(refOf(answer))) upcoming.set(keyOf(answer), answer);
    return answer;
  };
  return { ...client, apply, upcoming };
}

/** Renders the other instances of each source's tree with its upcoming content, and with the code that they run today. */
export async function findLookupFollowers(
  written: readonly ObjectKey[],
  definitions: readonly KindDefinition[],
  access: PlanAccess,
): Promise<readonly ConfigFollower[]> {
  const { client, reader, renderer, signal } = access;
  const nests = ({ spec }: KindDefinition): boolean =>
    definitions.some(({ metadata }) => spec.creates.includes(metadata.name ?? ""));
  if (!definitions.some(nests)) return [];
  const sources = written.flatMap((key) => client.upcoming.get(key) ?? []);
  const found = await mapBounded(sources, 8, async (source) => {
    const readers = definitions.filter(({ spec }) => spec.reads?.includes(`${source.kind.toLowerCase()}s`));
    const relatives = readers.length === 0 ? [] : await relativesOf(source, definitions, access);
    return relatives
      .filter((each) => isOfKind(refOf(each), readers) && !isInstancePaused(each))
      .map((instance) => ({ source, instance }));
  });
  const kinds = await client.kinds({ signal });
  await using published = new PublishedKinds({ client: reading(sources, client), kinds, renderer, signal });
  const followers = await mapBounded(found.flat(), 8, ({ source, instance }) =>
    findRestarted(instance, refOf(source), published, reader).catch(unlessUnreadable),
  );
  return followers.flatMap((some) => some ?? []);
}

async function findRestarted(
  instance: KubernetesObject,
  source: ObjectRef,
  published: PublishedKinds,
  reader: Reader,
): Promise<readonly ConfigFollower[]> {
  const opened = await published.find(refOf(instance));
  const revision = await opened?.revisionFor(instance);
  if (opened === undefined || revision === undefined) return [];
  using _ = await loadChildren(instance, opened.kind);
  let isRead = false;
  const { changes, maskedNames } = await previewInstance(instance, revision, opened.kind, {
    reader,
    findNested: published.find,
    onRead({ kind, name }, selector) {
      isRead ||= kind === source.kind && (selector !== undefined || name === source.name);
    },
  });
  return changes
    .filter(({ restarts }) => restarts && isRead)
    .map(({ ref }) => ({
      instance: refOf(instance),
      workload: ref,
      maskedNames,
      source: formatObjectKey(source),
    }));
}

/** A client that finds these objects in place of the live ones. */
function reading(objects: readonly KubernetesObject[], client: KubeClient): KubeClient {
  const byKey = new Map(objects.map((each) => [keyOf(each), each]));
  return {
    ...client,
    get: async (ref, options) => byKey.get(formatObjectKey(ref)) ?? client.get(ref, options),
    async list(kind, options) {
      const listed = await client.list(kind, options);
      return { ...listed, items: listed.items.map((each) => byKey.get(keyOf(each)) ?? each) };
    },
  };
}

/** The instances of a child's tree, apart from its own. */
async function relativesOf(
  child: KubernetesObject,
  definitions: readonly KindDefinition[],
  { reader, signal }: PlanAccess,
): Promise<readonly KubernetesObject[]> {
  const tree = new Map([[keyOf(child), child]]);
  for (const object of tree.values()) {
    const [owner, { namespace = "" }] = [controllerOf(object), object.metadata];
    const above = owner
      ? [{ ...parseApiVersion(owner.apiVersion), kind: owner.kind, name: owner.name, namespace }]
      : [];
    for (const ref of [...above, ...recordedChildren(object).map(refOfChild)]) {
      const found = isOfKind(ref, definitions) && (await reader.get(ref, { signal }).catch(unlessUnreadable));
      if (found) tree.set(keyOf(found), found);
    }
  }
  return [...tree.values()].filter((each) => each !== child && each.metadata.uid !== controllerOf(child)?.uid);
}

function isOfKind({ group, kind }: ObjectRef, definitions: readonly KindDefinition[]): boolean {
  return definitions.some(({ spec }) => spec.group === group && spec.kind === kind);
}
