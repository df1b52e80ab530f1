/** Opens kinds for the previews of single instances, with a user's rights. It lists no instances, and writes nothing. */
import { controllerRevisions, customResourceDefinitions } from "@slipway/controller/kinds";
import { type ApiResource, type KubeClient, type KubernetesObject, type ObjectRef, textAt } from "@slipway/objects";
import { definitionStatusOf } from "../definition/definition-status.ts";
import { instanceCrd, instancesServedBy } from "../definition/instance-crd.ts";
import { type KindDefinition, kindDefinitionKind, kindsNamespace } from "../definition/kind-definition.ts";
import type { Revision } from "../definition/revision.ts";
import { resourceNameOf } from "../instances/cache/resources.ts";
import type { KindState, RunningKind } from "../instances/cache/running-kind.ts";
import { ifForbidden } from "../instances/cluster/faults.ts";
import { findRevision, readRevision } from "../operations/read-revisions.ts";
import { assignedRevisionOf } from "../release/decide/assignment.ts";
import { revisionAssignmentOf } from "../release/stored/revisions.ts";
import type { Renderer } from "../render/renderer.ts";
import type { FindNestedKind, OpenedKind } from "./instances/preview.ts";
import { runningSecretsAdder } from "./instances/running-secrets.ts";
import { openKind } from "./open-kind.ts";
import { upcomingRevisionOf } from "./upcoming-revision.ts";

interface PublishedOptions {
  readonly client: KubeClient;
  readonly kinds: readonly ApiResource[];
  readonly renderer: Renderer;
  readonly signal: AbortSignal;
  /** The definitions that are about to be published. @default an edit is previewed, which waits for no rollout */
  readonly released?: readonly KindDefinition[] | undefined;
  readonly skipsUnreadable?: boolean | undefined;
}

export class PublishedKinds implements AsyncDisposable {
  readonly #options: PublishedOptions;
  readonly #found = new Map<string, Promise<OpenedKind | undefined>>();
  readonly #open: RunningKind[] = [];

  constructor(options: PublishedOptions) {
    this.#options = options;
  }

  readonly find: FindNestedKind = (ref: ObjectRef) => {
    const name = resourceNameOf(ref, this.#options.kinds);
    const found = this.#found.get(name) ?? this.#read(name);
    this.#found.set(name, found);
    return found;
  };

  async #read(name: string): Promise<OpenedKind | undefined> {
    const { client, kinds, renderer, signal, released, skipsUnreadable } = this.#options;
    const isServed = kinds.some(
      ({ group, kind }) => group === kindDefinitionKind.group && kind === kindDefinitionKind.kind,
    );
    const stored = name && isServed && (await client.get({ ...kindDefinitionKind, namespace: "", name }, { signal }));
    if (!stored) return undefined;
    const present = stored as KindDefinition; // by its CRD
    const next = released?.find(({ metadata }) => metadata.name === name);
    const running = await findRevision(present, present, { client, signal });
    const revision = next ? await findRevision(next, present, { client, signal }) : running;
    const readable = await client
      .get({ ...customResourceDefinitions, namespace: "", name }, { signal })
      .catch(ifForbidden(() => undefined));
    const crd = readable ?? instanceCrd(present.spec);
    const state = next
      ? stateAfterPublishing(next, present, revision, crd, kinds)
      : { definition: present, crd, kinds };
    const kind = await openKind(state, { client, renderer, signal, skipsUnreadable, watches: "nothing" });
    this.#open.push(kind);
    const revisions = new Map(
      [running, revision].map((each) => [each.name, Promise.resolve<Revision | undefined>(each)]),
    );
    return {
      kind,
      addRunningSecrets: runningSecretsAdder(present, running, kind),
      revisionFor: (instance) => {
        const names = [textAt(instance, "status", "revision"), definitionStatusOf(present).revision ?? ""].filter(
          Boolean,
        );
        const assignment = revisionAssignmentOf(present, names);
        const wanted = released
          ? upcomingRevisionOf(instance, state.definition, assignment, names)
          : assignedRevisionOf(instance, assignment, names);
        const found = revisions.get(wanted) ?? this.#readRevision(wanted);
        revisions.set(wanted, found);
        return found;
      },
    };
  }

  async #readRevision(name: string): Promise<Revision | undefined> {
    const { client, signal } = this.#options;
    const stored = name && (await client.get({ ...controllerRevisions, namespace: kindsNamespace, name }, { signal }));
    return stored ? readRevision(stored) : undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#found.values());
    await Promise.all(this.#open.map((kind) => kind[Symbol.asyncDispose]()));
  }
}

/** The state that a kind will have once `definition` has replaced `present`, the one in the cluster. */
export function stateAfterPublishing(
  definition: KindDefinition,
  present: KubernetesObject | undefined,
  revision: Revision,
  crd: KubernetesObject,
  kinds: readonly ApiResource[],
): KindState {
  return {
    // The status tells a return to earlier code, which gets past immutable fields as an undo does.
    definition: { ...definition, status: { ...definitionStatusOf(present), revision: revision.name } },
    // A new version is not served yet.
    crd: instanceCrd({ ...definition.spec, version: instancesServedBy(crd).kind.version, formerVersions: [] }, crd),
    kinds,
  };
}
