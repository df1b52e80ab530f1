/** Takes over the existing objects that an instance renders: all of them, or none. */

import { type KubernetesObject, type ObjectRef, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { isHook, keyOf } from "@slipway/objects/facts";
import { decodedDataOf } from "@slipway/objects/secrets";
import { instanceLabel, seededAnnotation } from "../../definition/names.ts";
import { type ReconcileOutcome, stalled } from "../../definition/outcome.ts";
import { adoptionPatch, asAdopted, isMarkedForAdoption } from "../../record/adoption-marks.ts";
import type { Findings } from "../../record/findings.ts";
import { isManagedBy } from "../../record/owners.ts";
import { resourceOf } from "../cache/resources.ts";
import type { RunningKind } from "../cache/running-kind.ts";
import { describeOtherParent } from "../cluster/find-parent.ts";
import { createPassContext, type PassContext } from "../context.ts";
import { type PassPlan, planPass } from "../plan/plan-pass.ts";
import { renderInstance } from "../render/render-instance.ts";
import type { RenderRequest } from "../render/render-request.ts";
import {
  generatedSecretWith,
  isGeneratedSecretOf,
  readGeneratedSecret,
  saveGeneratedSecret,
} from "../secrets/generated-secret.ts";
import { findSecretSeeds, isValueUsedBy, type SecretSeed } from "../secrets/seed-secret.ts";
import { findingOfRefusal } from "../status/refusals.ts";
import { findingOfOutcome } from "../status/wording.ts";

export interface AdoptionPlan {
  readonly context: PassContext;
  readonly pass: PassPlan;
  /** The rendered objects that exist: those to adopt, and those that are children already. */
  readonly existing: readonly KubernetesObject[];
  /** The instance's generated Secret, as it is stored. */
  readonly secret: KubernetesObject | undefined;
  readonly seeds: readonly SecretSeed[];
  /** All keys of `secret()`, as the generated Secret spells them. */
  readonly keys: readonly string[];
  /** The keys whose values are neither seeded nor in use. */
  readonly newKeys: readonly string[];
}

interface AdoptionOptions extends Pick<PassContext, "reader" | "checksCreations"> {
  readonly mayAdopt: (live: KubernetesObject) => boolean;
  /** The seeds that the user has chosen, which go before those that the render shows. @default none */
  readonly seeds?: readonly SecretSeed[] | undefined;
}

/** The most renders of one adoption. Each render may show more children, because `observed` then finds those of the one before. */
const maxRenders = 20;

/** Renders an instance as if the existing objects were its children, and dry-runs the result. It writes nothing. */
export async function planAdoption(
  request: RenderRequest,
  kind: RunningKind,
  { reader, mayAdopt, seeds: given = [], checksCreations }: AdoptionOptions,
): Promise<AdoptionPlan | ReconcileOutcome> {
  const { parent } = request;
  const stored = kind.state.definition.spec.creates.includes("secrets")
    ? await readGeneratedSecret(parent, kind)
    : { secret: undefined };
  if ("state" in stored) return stored;
  const chosen = textAt(stored.secret, "metadata", "annotations", seededAnnotation).split(",");
  const children = request.cached.filter((each) => !isGeneratedSecretOf(parent, each));
  const objects = new Map<string, KubernetesObject | undefined>(children.map((each) => [keyOf(each), each]));
  const seeds = [...given];
  let values = decodedDataOf(stored.secret);

  for (let count = 0; count < maxRenders; count += 1) {
    values = { ...values, ...valuesOfSeeds(seeds) };
    const known = [...objects.values()].filter((each) => each !== undefined);
    const own = known.filter((each) => isManagedBy(parent, each) && !mayAdopt(each));
    const adopted = known.filter(mayAdopt);
    const cached = [...own, ...adopted.map((each) => asAdopted(each, parent)), generatedSecretWith(parent, values)];
    const rendered = await renderInstance({ ...request, cached }, kind);
    if ("state" in rendered) return withSources(rendered, seeds);
    if (Object.keys(rendered.generated).length > 0) {
      values = { ...rendered.generated, ...values };
      continue;
    }

    const bodies = rendered.children.map(({ value }) => placed(value.toJSON() as KubernetesObject, request, kind)); // renderInstance has checked them
    const unread = bodies.filter((body) => !objects.has(keyOf(body)));
    for (const body of unread) objects.set(keyOf(body), await read(refOf(body), kind));
    if (unread.some((body) => objects.get(keyOf(body)) !== undefined)) continue;

    const free = Object.entries(values).filter(
      ([key, value]) => !chosen.includes(key) && !seeds.some((seed) => seed.key === key) && !isValueUsedBy(own, value),
    );
    const secrets = bodies.flatMap((body) => {
      const live = objects.get(keyOf(body));
      if (live?.kind !== "Secret") return [];
      // A Secret that Helm has left as a hook has no mark of consent. The next upgrade replaces it, so its values must stay.
      const isInherited = isHook(body) && isHook(live) && !live.metadata.labels?.[instanceLabel];
      return adopted.includes(live) || isInherited ? [{ rendered: body, live }] : [];
    });
    const found = findSecretSeeds(Object.fromEntries(free), secrets);
    seeds.push(...found);
    if (found.length > 0) continue;

    const context = createPassContext(request, rendered, kind, { reader, mayAdopt, checksCreations });
    const pass = await planPass(context);
    const existing = bodies.filter((body) => !isHook(body)).flatMap((body) => objects.get(keyOf(body)) ?? []);
    const [keys, newKeys] = [Object.keys(values), free.map(([key]) => key)];
    return { context, pass, existing, secret: stored.secret, seeds, keys, newKeys };
  }
  return stalled("RenderFailed", `render still shows new children after ${maxRenders} runs with the existing objects.`);
}

/** Makes the objects that are marked for the instance its children. The pass that this causes applies them. */
export async function adoptChildren(context: PassContext): Promise<Findings> {
  const { parent, revision, cached, secrets, applied, onRead, kind, reader } = context;
  const mayAdopt = (live: KubernetesObject): boolean => isMarkedForAdoption(live, parent);
  const plan = await planAdoption({ parent, revision, cached, secrets, applied, onRead }, kind, { reader, mayAdopt });
  if ("state" in plan) return [findingOfOutcome(plan)];
  const refusal = findingOfRefusal(plan.pass, plan.context);
  if (refusal !== undefined) return [refusal];
  const marked = plan.existing.filter(mayAdopt);
  for (const live of marked.filter(({ metadata }) => metadata.namespace === undefined)) {
    const taken = await describeOtherParent(live, parent, kind.options);
    if (taken !== undefined)
      return [{ reason: "NotOwned", child: refOf(live), message: `${taken} Choose another name.` }];
  }
  const secret = await saveGeneratedSecret(parent, plan.secret, valuesOfSeeds(plan.seeds), kind);
  // Also without seeds: a cache that lacks those of `slipway kinds adopt` would replace the passwords.
  if (secret !== undefined) kind.children.wrote(secret);
  for (const live of marked) await kind.patchChild(refOf(live), adoptionPatch(live, parent), parent.fieldManager);
  return marked.length === 0
    ? [{ reason: "Waiting", message: "the objects to take over have changed" }]
    : marked.map((live) => ({ reason: "Adopting", child: refOf(live) }));
}

/** Adds to a failed render where its secrets come from, because an adopted value may not fit the options of `secret`. */
function withSources(outcome: ReconcileOutcome, seeds: readonly SecretSeed[]): ReconcileOutcome {
  if (outcome.reason !== "RenderFailed" || seeds.length === 0) return outcome;
  const sources = seeds.map(({ entry, secret }) => `${entry} in Secret/${secret}`).join(", ");
  const note = `In this adoption, secret() takes its values from ${sources}, so replace a value there.`;
  return { ...outcome, message: `${outcome.message} ${note}` };
}

export function valuesOfSeeds(seeds: readonly SecretSeed[]): Readonly<Record<string, string>> {
  return Object.fromEntries(seeds.map(({ key, value }) => [key, value]));
}

/** Reads a child, unless its name fits into no request. The plan then says what is wrong. */
async function read(ref: ObjectRef, kind: RunningKind): Promise<KubernetesObject | undefined> {
  return /^[^/%]+$/.test(ref.name) ? kind.readChild(ref) : undefined;
}

/** The child with the namespace that the pass will give it. */
function placed(body: KubernetesObject, { parent }: RenderRequest, { state }: RunningKind): KubernetesObject {
  const ref = refOf(body);
  const isNamespaced = resourceOf(ref, state.kinds)?.namespaced;
  const namespace = isNamespaced ? ref.namespace || (parent.object.metadata.namespace ?? "default") : "";
  return { ...body, metadata: { ...body.metadata, namespace } };
}
