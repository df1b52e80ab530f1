import {
  ApiStatusError,
  applyJsonPatch,
  badRequest,
  forbidden,
  formatJson,
  goQuote,
  internalError,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  JsonPatchError,
  JsonSyntaxError,
  type JsonValue,
  jsonEquals,
  type KubernetesObject,
  qualifiedName,
  readJson,
  readJsonPatch,
  type Status,
  shorten,
} from "@slipway/objects";
import type { PresentObjects } from "@slipway/objects/cluster";
import { goKind } from "@slipway/objects/go";
import type { Authorizer } from "../../auth/authorization.ts";
import { readTypedObject, TypedObjectError } from "../../go/typed-object.ts";
import { groupResource } from "../../kinds/kind.ts";
import type { Caller } from "../../kinds/objects.ts";
import type { AdmissionStep, MutationRounds, Review } from "../chain.ts";
import { describePatchFailure, readChanged } from "../changed-object.ts";
import {
  ConditionError,
  conditionsHold,
  ExpressionScope,
  type MatchCondition,
  readConditions,
} from "../expressions.ts";
import {
  formOf,
  inVersion,
  isExempt,
  type MatchConstraints,
  type MatchSurroundings,
  matchReview,
  nameOf,
  type ResourceRule,
} from "../matching.ts";
import { describeRequest } from "../request.ts";
import { asText, type CallWebhook, SimulatedWebhook, type WebhookAddress, WebhookError } from "./call-webhook.ts";

export interface AdmissionWebhooksOptions {
  readonly call: CallWebhook;
  readonly authorize: Authorizer;
  readonly surroundings: MatchSurroundings;
  /** The MutatingWebhookConfigurations and the ValidatingWebhookConfigurations. */
  readonly configurations: { readonly mutating: PresentObjects; readonly validating: PresentObjects };
  readonly uuid: () => string;
}

/** One webhook of a configuration, as it is stored: with all defaults. */
interface Webhook extends MatchConstraints {
  readonly name: string;
  readonly clientConfig: WebhookAddress;
  readonly rules?: readonly ResourceRule[];
  readonly matchConditions?: readonly JsonObject[];
  readonly failurePolicy: "Fail" | "Ignore";
  readonly sideEffects: string;
  readonly timeoutSeconds: number;
  readonly admissionReviewVersions: readonly string[];
  /** Only mutating ones have it. */
  readonly reinvocationPolicy?: "IfNeeded" | "Never";
}

interface Hook {
  readonly id: string;
  readonly configuration: string;
  readonly webhook: Webhook;
  readonly conditions: readonly MatchCondition[];
}

/**
 * Calls mutating webhooks sequentially, ordered by configuration name, and validating webhooks in parallel.
 *
 * @see Kubernetes, k8s.io/apiserver/pkg/admission/plugin/webhook
 */
export function admissionWebhooks(options: AdmissionWebhooksOptions): AdmissionStep {
  const { configurations } = options;
  const memories = new WeakMap<MutationRounds, Memory>();
  return {
    async mutate(caller, review, rounds) {
      const hooks = await hooksFor(review, configurations.mutating);
      if (hooks.length === 0) return undefined;
      const memory = memories.get(rounds) ?? new Memory();
      memories.set(rounds, memory);
      return new Mutation(options, caller, rounds, memory).run(hooks, review);
    },
    async validate(caller, review) {
      const hooks = await hooksFor(review, configurations.validating);
      if (hooks.length > 0) await validateWith(hooks, review, caller, options);
    },
  };
}

/** Cached per configuration, so that expressions are compiled only once. */
const known = new WeakMap<KubernetesObject, readonly Hook[]>();

async function hooksFor(review: Review, configurations: PresentObjects): Promise<readonly Hook[]> {
  if (isExempt(review)) return [];
  return (await configurations()).flatMap((configuration) => {
    const hooks = known.get(configuration) ?? readHooks(configuration);
    known.set(configuration, hooks);
    return hooks;
  });
}

function readHooks(configuration: KubernetesObject): readonly Hook[] {
  const { name = "" } = configuration.metadata;
  const { webhooks = [] } = configuration as KubernetesObject & { readonly webhooks?: readonly Webhook[] | null };
  return (webhooks ?? []).map((webhook, index) => ({
    id: `${name}/${webhook.name}/${index}`,
    configuration: name,
    webhook: { ...webhook, resourceRules: webhook.rules },
    conditions: readConditions(webhook.matchConditions),
  }));
}

/**
 * Returns the review to send, or `undefined` if the webhook does not match.
 *
 * @throws {ApiStatusError} `Forbidden` if the match cannot be evaluated
 */
async function reviewFor(
  { webhook, conditions }: Hook,
  review: Review,
  { user }: Caller,
  { authorize, surroundings }: AdmissionWebhooksOptions,
): Promise<Review | undefined> {
  if ((webhook.rules ?? []).length === 0) return undefined;
  const matched = await matchReview(review, webhook, surroundings);
  if (matched === undefined || conditions.length === 0) return matched;
  const scope = new ExpressionScope({ user, review: matched, authorize });
  try {
    return (await conditionsHold(conditions, scope, webhook.failurePolicy)) ? matched : undefined;
  } catch (error) {
    if (!(error instanceof ConditionError)) throw error;
    throw forbidden(groupResource(review.kind), nameOf(review), error.message);
  }
}

/** A webhook call failed or returned an invalid response. The failure policy decides the outcome. */
class CallFailure extends Error {}

function failed({ webhook }: Hook, reason: string, cause?: unknown): CallFailure {
  return new CallFailure(`failed calling webhook ${goQuote(webhook.name)}: ${reason}`, { cause });
}

/** In characters, for each part of a denial that is passed on to the client. */
const maxMessageLength = 32_768;

interface Answer {
  readonly patch: string;
  readonly patchType: string;
}

/**
 * Calls one webhook.
 *
 * @throws {ApiStatusError} if it denies the request
 * @throws {CallFailure}
 */
async function ask(
  hook: Hook,
  review: Review,
  caller: Caller,
  { call, uuid }: AdmissionWebhooksOptions,
  mutating: boolean,
): Promise<Answer> {
  const { name, clientConfig, timeoutSeconds, sideEffects, admissionReviewVersions } = hook.webhook;
  if (review.how.dryRun && sideEffects !== "None" && sideEffects !== "NoneOnDryRun") {
    throw badRequest(`admission webhook ${goQuote(name)} does not support dry run`);
  }
  const version = admissionReviewVersions.find((each) => each === "v1" || each === "v1beta1");
  if (version === undefined) {
    const why = "webhook does not accept known AdmissionReview versions (v1, v1beta1)";
    throw failed(hook, `could not create admission objects: ${why}`);
  }
  const uid = uuid();
  const { dryRun = false, options = null, ...request } = describeRequest(caller.user, review);
  const { dialect } = formOf(review.kind, review.subresource);
  const shown = (object: KubernetesObject | undefined): JsonValue => {
    if (object === undefined) return null;
    return review.operation === "CONNECT" ? object : dialect.arrange(object);
  };
  const objects = { object: shown(review.object), oldObject: shown(review.oldObject) };
  const identity = { kind: "AdmissionReview", apiVersion: `admission.k8s.io/${version}` };
  const sent = { ...identity, request: { uid, ...request, ...objects, dryRun, options } };
  const answer = await call(clientConfig, {
    review: sent,
    mutating,
    timeoutMs: timeoutSeconds * 1000,
    signal: caller.signal,
  }).catch((error: unknown) => {
    if (error instanceof SimulatedWebhook) {
      caller.warn(`admission webhook ${goQuote(name)} is simulated and allows everything: ${error.message}`);
      return undefined;
    }
    if (!(error instanceof WebhookError)) throw error;
    caller.signal.throwIfAborted();
    throw failed(hook, `failed to call webhook: ${error.message}`, error);
  });
  if (answer === undefined) return { patch: "", patchType: "" };
  const response = checkAnswer(hook, answer, version === "v1" ? uid : undefined, mutating);
  const notes = isJsonObject(response.auditAnnotations) ? response.auditAnnotations : {};
  for (const [key, value] of Object.entries(notes)) annotate(caller, `${name}/${key}`, asText(value));
  for (const warning of isJsonArray(response.warnings) ? response.warnings : []) {
    // Skip warnings with control characters, which could break the header line.
    if (typeof warning === "string" && warning !== "" && !/\p{Cc}/u.test(warning)) caller.warn(warning);
  }
  if (response.allowed !== true) throw refusalOf(hook, response.status);
  const { patch = "", patchType = version === "v1" ? "" : "JSONPatch" } = response;
  return { patch: decodeBytes(hook, asText(patch)), patchType: asText(patchType) };
}

/** Invalid keys are skipped, as in kube-apiserver. */
function annotate(caller: Caller, key: string, value: string): void {
  if (qualifiedName(key).length === 0) caller.annotate?.(key, value);
}

/** @param uid the request's uid, or `undefined` to skip the check, as in v1beta1 */
function checkAnswer(hook: Hook, answer: JsonObject, uid: string | undefined, mutating: boolean): JsonObject {
  const invalid = (why: string): CallFailure => failed(hook, `received invalid webhook response: ${why}`);
  const { response } = answer;
  if (!isJsonObject(response)) throw invalid("webhook response was absent");
  const { allowed = false, patch, patchType } = response;
  if (typeof allowed !== "boolean") {
    const field = "Go struct field AdmissionResponse.response.allowed of type bool";
    throw failed(hook, `failed to call webhook: json: cannot unmarshal ${goKind(allowed)} into ${field}`);
  }
  if (uid === undefined) return response;
  const { uid: echoed = "" } = response;
  if (echoed !== uid)
    throw invalid(`expected response.uid=${goQuote(uid)}, got ${goQuote(shorten(asText(echoed), 100))}`);
  if (answer.kind === undefined) {
    throw invalid("expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got /, Kind=");
  }
  const [hasPatch, hasType] = [(patch ?? "") !== "", (patchType ?? undefined) !== undefined];
  if (!mutating) {
    if (hasPatch) throw invalid("validating webhook may not return response.patch");
    if (hasType) throw invalid("validating webhook may not return response.patchType");
  } else if (hasPatch && !hasType) {
    throw invalid("webhook returned response.patch but not response.patchType");
  } else if (hasType && !hasPatch) {
    throw invalid("webhook returned response.patchType but not response.patch");
  } else if (patchType === "") {
    throw invalid('webhook returned invalid response.patchType of ""');
  }
  return response;
}

function decodeBytes(hook: Hook, base64: string): string {
  try {
    const binary = atob(base64);
    const bytes = new Uint8Array(binary.length).map((_zero, index) => binary.charCodeAt(index));
    return new TextDecoder().decode(bytes);
  } catch (cause) {
    throw failed(hook, "failed to call webhook: illegal base64 data in response.patch", cause);
  }
}

/** @see Kubernetes, ToStatusErr in the webhook plugin */
function refusalOf(hook: Hook, given: JsonValue | undefined): ApiStatusError {
  const { code = 0, message = "", reason = "", details, status = "" } = readStatus(hook, given);
  const denied = `admission webhook ${goQuote(hook.webhook.name)} denied the request`;
  const why = shorten(message === "" ? reason : message, maxMessageLength);
  return new ApiStatusError({
    kind: "Status",
    apiVersion: "v1",
    metadata: {},
    status: status === "" || status === "Success" ? "Failure" : status,
    message: why === "" ? `${denied} without explanation` : `${denied}: ${why}`,
    ...(reason === "" ? {} : { reason: shorten(reason, maxMessageLength) }),
    ...(details === undefined || formatJson(details).length > maxMessageLength ? {} : { details }),
    // HTTP status codes cannot exceed 999.
    code: code > 999 ? 500 : Math.max(code, 400),
  } as Status);
}

function readStatus(hook: Hook, given: JsonValue | undefined): Partial<Status> {
  if (!isJsonObject(given)) return {};
  try {
    return readTypedObject(given, "meta.v1.Status", "body").object as Partial<Status>;
  } catch (error) {
    if (!(error instanceof TypedObjectError)) throw error;
    throw failed(hook, `failed to call webhook: ${error.message}`, error);
  }
}

/** State carried from the first round to the second. */
class Memory {
  /** The object as the last webhook left it. */
  last: KubernetesObject | undefined;
  /** Webhooks to reinvoke if the object changes after their call. */
  #invoked = new Set<string>();
  readonly again = new Set<string>();

  invoked(hook: Hook): void {
    if (hook.webhook.reinvocationPolicy === "IfNeeded") this.#invoked.add(hook.id);
  }

  /** Marks the earlier webhooks for reinvocation after a change. */
  changed(): void {
    for (const id of this.#invoked) this.again.add(id);
    this.#invoked = new Set();
  }
}

/** One round of the mutating webhooks. */
class Mutation {
  readonly #options: AdmissionWebhooksOptions;
  readonly #caller: Caller;
  readonly #rounds: MutationRounds;
  readonly #memory: Memory;

  constructor(options: AdmissionWebhooksOptions, caller: Caller, rounds: MutationRounds, memory: Memory) {
    this.#options = options;
    this.#caller = caller;
    this.#rounds = rounds;
    this.#memory = memory;
  }

  async run(hooks: readonly Hook[], given: Review): Promise<KubernetesObject | undefined> {
    if (this.#rounds.isSecond && !jsonEquals(this.#memory.last, given.object)) this.#memory.changed();
    let review = given;
    for (const [index, hook] of hooks.entries()) {
      const matched = await reviewFor(hook, review, this.#caller, this.#options);
      if (matched === undefined || (this.#rounds.isSecond && !this.#memory.again.has(hook.id))) continue;
      const object = await this.#ask(hook, matched, index);
      if (object !== undefined) {
        const changed = await inVersion({ ...matched, object, oldObject: undefined }, review.kind);
        review = { ...review, object: changed.object };
        this.#memory.changed();
        this.#rounds.askAgain();
      }
      this.#memory.invoked(hook);
    }
    this.#memory.last = review.object;
    return review.object;
  }

  /** Returns the mutated object, or `undefined` if the webhook made no change. */
  async #ask(hook: Hook, review: Review, index: number): Promise<KubernetesObject | undefined> {
    const place = `mutation.webhook.admission.k8s.io/round_${this.#rounds.isSecond ? 1 : 0}_index_${index}`;
    const { configuration, webhook } = hook;
    let mutated = false;
    try {
      const object = patched(hook, review, await ask(hook, review, this.#caller, this.#options, true), this.#caller);
      mutated = object !== undefined;
      return object;
    } catch (error) {
      if (!(error instanceof CallFailure)) throw error;
      if (webhook.failurePolicy !== "Ignore") throw internalError(error.message, { cause: error });
      annotate(this.#caller, `failed-open.${place}`, webhook.name);
      return undefined;
    } finally {
      annotate(this.#caller, place, formatJson({ configuration, webhook: webhook.name, mutated }));
    }
  }
}

/** Applies the response's patch, then defaults. Returns `undefined` if nothing changed. */
function patched(hook: Hook, review: Review, answer: Answer, { budget }: Caller): KubernetesObject | undefined {
  const { object } = review;
  const patch = answer.patch === "" ? null : readPatch(hook, answer.patch);
  if (patch === null || patch.length === 0) return undefined;
  const { name } = hook.webhook;
  if (object === undefined) {
    const why = "attempted to modify the object, which is not supported for this operation";
    throw internalError(`admission webhook ${goQuote(name)} ${why}`);
  }
  if (answer.patchType !== "JSONPatch") {
    throw failed(hook, `unsupported patch type ${goQuote(answer.patchType)}`);
  }
  const changed = readChanged(review, applyPatch(object, patch, budget), budget).object;
  return jsonEquals(changed, object) ? undefined : changed;
}

function readPatch(hook: Hook, text: string): readonly JsonValue[] | null {
  const undecodable = (why: string, cause?: unknown): CallFailure =>
    failed(hook, `received undecodable patch in webhook response: ${why}`, cause);
  try {
    const { value } = readJson(text);
    if (value === null || isJsonArray(value)) return value;
    throw undecodable(`json: cannot unmarshal ${goKind(value)} into Go value of type jsonpatch.Patch`);
  } catch (error) {
    throw error instanceof JsonSyntaxError ? undecodable(error.reason, error) : error;
  }
}

function applyPatch(object: KubernetesObject, patch: readonly JsonValue[], budget: Caller["budget"]): JsonValue {
  try {
    return applyJsonPatch(object, readJsonPatch(patch, { lenient: true }), { lenient: true, budget });
  } catch (error) {
    if (!(error instanceof JsonPatchError)) throw error;
    throw internalError(describePatchFailure(error, object), { cause: error });
  }
}

async function validateWith(
  hooks: readonly Hook[],
  review: Review,
  caller: Caller,
  options: AdmissionWebhooksOptions,
): Promise<void> {
  const concerned: [Hook, Review][] = [];
  for (const hook of hooks) {
    const matched = await reviewFor(hook, review, caller, options);
    if (matched !== undefined) concerned.push([hook, matched]);
  }
  caller.signal.throwIfAborted();
  const refusals: unknown[] = [];
  const asked = concerned.map(async ([hook, matched], index) => {
    try {
      await ask(hook, matched, caller, options, false);
    } catch (error) {
      const { name, failurePolicy } = hook.webhook;
      if (!(error instanceof CallFailure)) refusals.push(error);
      else if (failurePolicy !== "Ignore") refusals.push(internalError(error.message, { cause: error }));
      else annotate(caller, `failed-open.validating.webhook.admission.k8s.io/round_0_index_${index}`, name);
    }
  });
  await Promise.all(asked);
  // Report the first denial.
  if (refusals.length > 0) throw refusals[0];
}
