/** The plan of `slipway kinds undo`. It reads with the caller's rights, and writes nothing. */
import { controllerRevisions } from "@slipway/controller/kinds";
import { mapBounded, readingOnce, shortName } from "@slipway/deploy/engine";
import type { KubeClient, KubernetesObject } from "@slipway/objects";
import { withdrawnAnnotation, withdrawnRevisionsOf } from "../definition/definition-status.ts";
import { type KindDefinition, kindDefinitionKind, kindsNamespace } from "../definition/kind-definition.ts";
import { parseInstanceKey } from "../definition/names.ts";
import { readMembers } from "../operations/read-linked.ts";
import { readRevision } from "../operations/read-revisions.ts";
import type { UndoScope } from "../operations/undo-and-resume.ts";
import { withdrawnAfterUndo } from "../release/decide/return.ts";
import type { Tree } from "../release/decide/trees.ts";
import { isDown, type Member } from "../release/decide/trees.ts";
import { nameOfDefinition } from "../release/stored/links.ts";
import { lastCompletedRevision } from "../release/stored/revisions.ts";
import type { Renderer } from "../render/renderer.ts";
import { convertSchema } from "../schema/convert.ts";
import { describeSchemaChanges } from "../schema/describe-changes.ts";
import type { InstancePreview } from "./instances/preview.ts";
import { previewReturn } from "./instances/preview-return.ts";
import { previewsForReader } from "./preview-for-reader.ts";
import { planningClient } from "./preview-lookups.ts";
import { PublishedKinds } from "./published-kinds.ts";

/** Gets each part of the plan as soon as it is known, so that a caller who cannot wait has those. */
interface UndoListener {
  onInstance(kind: string, preview: InstancePreview): void;
  /** Something that the undo does not take back. `instance` is absent if it is about the whole kind. */
  onLasting(kind: string, text: string, instance?: string): void;
}

interface Access {
  readonly client: KubeClient;
  readonly renderer: Renderer;
  readonly signal: AbortSignal;
}

/**
 * Tells the listener what an undo would do to each instance, and what it would not take back.
 * @throws if a right is missing, or a request fails
 */
export async function previewUndo(
  { undone, linked, skipped }: UndoScope,
  access: Access,
  listener: UndoListener,
): Promise<void> {
  const [client, { signal }] = [planningClient(access.client), access];
  const members = await readMembers(linked, client, signal);
  const after = new Map(undone.map((each) => [nameOfDefinition(each), asUndone(each, members)]));
  for (const definition of after.values())
    for (const text of await findSchemaChanges(definition, access)) listener.onLasting(definition.spec.kind, text);

  const get: KubeClient["get"] = async (ref, options) =>
    (ref.group === kindDefinitionKind.group && after.get(ref.name)) || client.get(ref, options);
  await using kinds = new PublishedKinds({
    ...access,
    client: { ...client, get },
    kinds: await client.kinds({ signal }),
  });
  const returns = ({ kind, instance }: Member): boolean =>
    instance.isActive && withdrawnRevisionsOf(after.get(kind.name) ?? kind.definition).includes(instance.revision);
  const read = async ({ kind: { definition }, instance }: Member): Promise<KubernetesObject | undefined> => {
    const { group, version, kind } = definition.spec;
    return client.get({ group, version, kind, ...parseInstanceKey(instance.key) }, { signal });
  };
  const reader = readingOnce(client);
  const isMeant = (tree: Tree): boolean =>
    skipped === undefined || tree.some(({ instance }) => skipped.includes(instance.key));
  await mapBounded([...new Set(members.filter(returns).map(({ tree }) => tree))].filter(isMeant), 8, async (tree) => {
    const returning = (await mapBounded(tree.filter(returns), 8, read)).filter((each) => each !== undefined);
    const previews = await previewReturn(returning, kinds.find, reader);
    const unknown = previews.find(({ fault }) => fault === "authorization" || fault === "outage");
    if (unknown !== undefined) throw new Error(unknown.failure?.message);
    const stays = skipped === undefined && !tree.some(isDown) && previews.some(stalls);
    const [root] = tree;
    const entries = tree.flatMap(({ kind }) => kind.state.returns ?? []);
    const why = entries.find(({ kind, key }) => kind === root.kind.name && key === root.instance.key)?.hindrance?.why;
    if (why !== undefined)
      listener.onLasting(
        root.kind.definition.spec.kind,
        `it has not returned by itself, because ${why}`,
        root.instance.key,
      );
    if (stays) listener.onLasting(root.kind.definition.spec.kind, stalledTree, root.instance.key);
    const shown = await previewsForReader(stays ? previews.filter(stalls) : previews, { ...access, client, reader });
    for (const { kind, ...preview } of shown) {
      listener.onInstance(kind, preview);
      if (preview.failure && !stalls(preview)) listener.onLasting(kind, keptData, preview.instance);
      for (const text of findLostDefaults(preview)) listener.onLasting(kind, text, preview.instance);
    }
  });
}

const keptData = "it keeps its children as they are, because the earlier code would unmount a claim";
const stalledTree =
  "the earlier code would stall it or an instance that it nests, so it stays as it is until slipway rollback or a fix";

/** Whether a failed return keeps the whole tree as it is. An instance that would lose a claim stays by itself. */
function stalls({ failure, consequences = [] }: InstancePreview): boolean {
  return failure !== undefined && !consequences.some(({ isRefused }) => isRefused);
}

function asUndone(definition: KindDefinition, members: readonly Member[]): KindDefinition {
  const instances = members.flatMap(({ kind, instance }) =>
    kind.name === nameOfDefinition(definition) ? instance : [],
  );
  const annotations = {
    ...definition.metadata.annotations,
    [withdrawnAnnotation]: withdrawnAfterUndo(definition, instances).join(),
  };
  return { ...definition, metadata: { ...definition.metadata, annotations } };
}

/** How the schema differs from the one with which the earlier code was published. */
async function findSchemaChanges(
  definition: KindDefinition,
  { client, renderer, signal }: Access,
): Promise<readonly string[]> {
  const name = lastCompletedRevision(definition) ?? "";
  const stored = await client.get({ ...controllerRevisions, namespace: kindsNamespace, name }, { signal });
  const revision = stored && readRevision(stored);
  const earlier = revision && (await renderer.specSchema?.(revision.name, revision.code));
  if (typeof earlier !== "object") return [];
  const { withKubernetesTypes } = await import("../author/expand-kubernetes-types.ts");
  const { schemas } = await withKubernetesTypes({ schemas: { spec: earlier }, problems: [] });
  return describeSchemaChanges("spec", convertSchema(schemas.spec, "spec").schema, definition.spec.schema.spec);
}

/** Names the children that an undo leaves without a class. Admission gives the default one only when an object is created. */
function findLostDefaults({ changes }: InstancePreview): readonly string[] {
  return changes.flatMap(({ action, ref, differences }) =>
    differences
      .filter(({ change, path }) => action === "change" && change === "removed" && /^spec\.\w+ClassName$/.test(path))
      .map(
        ({ path }) =>
          `${shortName(ref)} is left without ${path}, because the server gives a default only at creation. Name the class in new code`,
      ),
  );
}
