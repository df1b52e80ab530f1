/** What the instances above a nested one are about to write. Its preview runs in today's cluster, which lacks that. */
import { formatObjectKey, type KubernetesObject, type ObjectRef } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import type { SecretValues } from "@slipway/objects/secrets";
import { type ChangeAsker, isByCode, type PassCause } from "../../instances/cause/pass-cause.ts";
import type { PassPlan } from "../../instances/plan/plan-pass.ts";

/** The kinds of the objects that decide what a server admits. */
const rules =
  /^(?:ResourceQuota|LimitRange|Namespace|ServiceAccount|\w+Class|CustomResourceDefinition|(?:Cluster)?Role(?:Binding)?)$|Admission|Webhook/;

interface Inherited {
  readonly asker: ChangeAsker;
  /** The secret values of the outer renders, which an inner child may have too. */
  readonly secrets: SecretValues;
  /** Whether `secrets` has all that the live children above may hold. */
  readonly knowsSecrets: boolean;
}

/** What the preview of a nested instance takes from those above it, and whether a failure of it may be due to their changes. */
export class AncestorChanges implements Inherited {
  readonly asker: ChangeAsker;
  readonly secrets: SecretValues;
  readonly knowsSecrets: boolean;
  readonly depth: number;
  /** Whether the nested instance that was previewed last may fare better once the rest is written. */
  mayPass = false;
  readonly #touched: ObjectRef[];
  readonly #dropped: ReadonlySet<string>;

  constructor(
    { changes, dropped }: Pick<PassPlan, "changes" | "dropped">,
    { asker, secrets, knowsSecrets }: Inherited,
    outer: AncestorChanges | undefined,
  ) {
    const written = changes.flatMap(({ action, target }) => (action === "unchanged" ? [] : target.ref));
    const gone = dropped.map(({ ref }) => ref);
    this.asker = asker;
    this.secrets = secrets;
    this.knowsSecrets = knowsSecrets;
    this.depth = (outer?.depth ?? 0) + 1;
    this.#touched = [...(outer ? outer.#touched : []), ...written, ...gone];
    this.#dropped = new Set([...(outer ? outer.#dropped : []), ...gone.map(formatObjectKey)]);
  }

  /** The undo or rollback above that asks for a nested instance's change. By itself, that instance would take it for new code. */
  askerBelow(cause: PassCause): ChangeAsker | undefined {
    return isByCode(cause) && (this.asker === "undo" || this.asker === "rollback") ? this.asker : undefined;
  }

  /** Adds what a sibling would write. */
  noteWritten(refs: readonly ObjectRef[]): void {
    this.#touched.push(...refs);
  }

  noteRead(ref: ObjectRef, isList: boolean): void {
    this.mayPass ||= this.touches(ref, isList);
  }

  touches({ group, kind, namespace, name }: ObjectRef, isList = false): boolean {
    return this.#touched.some(
      (each) =>
        each.group === group &&
        each.kind === kind &&
        [each.namespace, ""].includes(namespace) &&
        (isList || each.name === name),
    );
  }

  /** Whether an instance above drops this object, so that the nested one would get it. */
  handsDown(live: KubernetesObject): boolean {
    const isDropped = this.#dropped.has(keyOf(live));
    this.mayPass ||= isDropped;
    return isDropped;
  }

  /** Notes whether the changes above may solve the problems of a plan that would stall the nested instance. */
  noteProblems({ refusal, problems }: PassPlan): void {
    const changesRules = this.#touched.some(({ kind }) => rules.test(kind));
    this.mayPass ||=
      (refusal === undefined && problems.some((each) => each.is === "value taken" && each.isHandover)) ||
      (refusal === undefined && changesRules && problems.every(({ is }) => is === "refused"));
  }
}
