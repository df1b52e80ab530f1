import { type ApiStatusError, forbidden, type KubernetesObject, type StatusCause } from "@slipway/objects";
import { groupResource, type ServedKind } from "../kinds/kind.ts";
import type { Caller, WriteHow } from "../kinds/objects.ts";

/** One write, as admission sees it. */
export interface Review {
  /** `CONNECT` opens a connection to a pod or through a proxy. Its object holds the options. */
  readonly operation: "CREATE" | "UPDATE" | "DELETE" | "CONNECT";
  readonly kind: ServedKind;
  /** The kind that the client requested, if the review was converted to another version. @default `kind` */
  readonly requestKind?: ServedKind | undefined;
  /** `""` for the object itself. The objects are those of the subresource: for `scale` they are Scales. */
  readonly subresource: string;
  readonly namespace: string;
  /** Until a name is generated, this is the generateName or `""`. It is also `""` when deleting a collection. */
  readonly name: string;
  /** `undefined` for DELETE. */
  readonly object: KubernetesObject | undefined;
  /** `undefined` for CREATE. */
  readonly oldObject: KubernetesObject | undefined;
  readonly how: WriteHow;
}

/** Builds a Forbidden error in the format of Kubernetes' built-in admission plugins. */
export function refusal({ kind, name }: Review, why: string, causes?: readonly StatusCause[]): ApiStatusError {
  return forbidden(groupResource(kind), name === "" ? "Unknown" : name, why, causes);
}

/**
 * Reinvocation state for one write. Any mutating step can request a second round of all steps, so that earlier steps
 * see the changes made by later ones.
 */
export interface MutationRounds {
  readonly isSecond: boolean;
  /** Has no effect in the second round: there is no third one. */
  askAgain(): void;
}

/** An admission plugin, run on every write by any user. Both phases deny a write by rejecting with `ApiStatusError`. */
export interface AdmissionStep {
  /**
   * Runs before the server prepares and validates the object. May be called twice for one write.
   *
   * @param rounds the same object in both calls, so a step can use it to keep state
   * @returns the mutated object, or `undefined` to leave it unchanged
   */
  mutate?(caller: Caller, review: Review, rounds: MutationRounds): Promise<KubernetesObject | undefined>;
  /** Runs on the final object, just before it is stored. */
  validate?(caller: Caller, review: Review): Promise<void>;
}

class Rounds implements MutationRounds {
  isSecond = false;
  isAskedAgain = false;

  askAgain(): void {
    this.isAskedAgain = true;
  }
}

/** Runs all mutating steps and returns the resulting object. */
export async function mutate(
  chain: readonly AdmissionStep[],
  caller: Caller,
  review: Review & { readonly object: KubernetesObject },
): Promise<KubernetesObject> {
  const rounds = new Rounds();
  const pass = async (given: KubernetesObject): Promise<KubernetesObject> => {
    let object = given;
    for (const step of chain) object = (await step.mutate?.(caller, { ...review, object }, rounds)) ?? object;
    return object;
  };
  const object = await pass(review.object);
  if (!rounds.isAskedAgain) return object;
  rounds.isSecond = true;
  return pass(object);
}

export async function validate(chain: readonly AdmissionStep[], caller: Caller, review: Review): Promise<void> {
  for (const step of chain) {
    // Ignoring it would admit what it is there to refuse.
    if (typeof step === "function" && !("validate" in step || "mutate" in step)) {
      throw new TypeError("an admission step is a function. Pass it to createApiServer, or use { validate } instead.");
    }
    await step.validate?.(caller, review);
  }
}

/** A deletion has no object to mutate, but still goes through both phases. */
export async function admitDeletion(chain: readonly AdmissionStep[], caller: Caller, review: Review): Promise<void> {
  const rounds = new Rounds();
  for (const step of chain) await step.mutate?.(caller, review, rounds);
  await validate(chain, caller, review);
}
