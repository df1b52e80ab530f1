import {
  ApiStatusError,
  formatFieldError,
  formatJson,
  goQuote,
  isJsonArray,
  isJsonObject,
  type JsonObject,
  type JsonValue,
  type KubernetesObject,
  parseApiVersion,
  unclassified,
  validateAnnotations,
  validateLabels,
} from "@slipway/objects";
import { goType } from "@slipway/objects/go";
import {
  asText,
  type CallWebhook,
  type WebhookAddress,
  WebhookError,
} from "../../generic/admission/webhooks/call-webhook.ts";

/**
 * Converts objects of one kind from any versions to `apiVersion`.
 *
 * @throws {ApiStatusError} 500 with the reason if the webhook fails
 */
export type Convert = (
  objects: readonly KubernetesObject[],
  apiVersion: string,
) => Promise<readonly KubernetesObject[]>;

export interface WebhookConversionOptions {
  readonly clientConfig: WebhookAddress;
  /** The ConversionReview versions that the webhook supports, in order of preference. */
  readonly reviewVersions: readonly string[];
  readonly call: CallWebhook;
  readonly uuid: () => string;
}

/** The same timeout as in kube-apiserver. */
const timeoutMs = 30_000;
/** Maximum size of one review, in characters. A larger object is sent on its own. */
const maxReviewLength = 4 * 1024 * 1024;

/** @see Kubernetes, webhookConverter in apiextensions-apiserver */
export function webhookConversion(options: WebhookConversionOptions): Convert {
  return async (objects, apiVersion) => {
    const converted = [...objects];
    const others = objects.flatMap((object, index) => (object.apiVersion === apiVersion ? [] : [{ object, index }]));
    for (const part of parts(others, ({ object }) => formatJson(object).length)) {
      const sent = part.map(({ object }) => object);
      const answered = await review(sent, apiVersion, options);
      for (const [at, { index }] of part.entries()) converted[index] = answered[at] as KubernetesObject;
    }
    return converted;
  };
}

function* parts<Item>(items: readonly Item[], lengthOf: (item: Item) => number): Generator<readonly Item[]> {
  let part: Item[] = [];
  let length = 0;
  for (const item of items) {
    const own = lengthOf(item);
    if (part.length > 0 && length + own > maxReviewLength) {
      yield part;
      [part, length] = [[], 0];
    }
    part.push(item);
    length += own;
  }
  if (part.length > 0) yield part;
}

async function review(
  objects: readonly KubernetesObject[],
  apiVersion: string,
  { clientConfig, reviewVersions, call, uuid }: WebhookConversionOptions,
): Promise<readonly KubernetesObject[]> {
  const version = reviewVersions.find((each) => each === "v1" || each === "v1beta1");
  if (version === undefined) throw unclassified("no supported conversion review versions");
  const from = typeOf(objects[0] as KubernetesObject);
  const uid = uuid();
  const sent = {
    kind: "ConversionReview",
    apiVersion: `apiextensions.k8s.io/${version}`,
    request: { uid, desiredAPIVersion: apiVersion, objects: objects.map((object): JsonObject => object) },
    response: { uid: "", convertedObjects: null, result: { metadata: {} } },
  };
  const refuse = (why: string, cause?: unknown): ApiStatusError => {
    const { status } = unclassified(`conversion webhook for ${from} ${why}`);
    return new ApiStatusError(status, { cause });
  };
  const { signal } = new AbortController();
  const answer = await call(clientConfig, { review: sent, timeoutMs, signal }).catch((error: unknown) => {
    throw error instanceof WebhookError ? refuse(`failed: ${error.message}`, error) : error;
  });
  const converted = readResponse(answer, version === "v1" ? uid : undefined, (why) => refuse(`failed: ${why}`));
  if (converted.length !== objects.length) {
    throw refuse(`returned ${converted.length} objects, expected ${objects.length}`);
  }
  const isAlone = objects.length === 1;
  return objects.map((object, index) =>
    accepted(object, converted[index] ?? null, apiVersion, {
      type: (why) => refuse(`returned invalid ${isAlone ? "" : "converted "}object at index ${index}: ${why}`),
      object: (why) =>
        refuse(`returned invalid ${isAlone ? "" : "converted "}object${isAlone ? "" : ` at index ${index}`}: ${why}`),
      metadata: (why) => refuse(`returned invalid metadata${isAlone ? "" : ` in object at index ${index}`}: ${why}`),
    }),
  );
}

/** Error constructors for each way in which a converted object can be invalid. */
type Refusals = Readonly<Record<"type" | "object" | "metadata", (why: string) => ApiStatusError>>;

function typeOf({ apiVersion, kind }: KubernetesObject): string {
  return `${apiVersion}, Kind=${kind}`;
}

/** @param uid the request's uid, or `undefined` to skip the check, as in v1beta1 */
function readResponse(
  answer: JsonObject,
  uid: string | undefined,
  refuse: (why: string) => ApiStatusError,
): readonly JsonValue[] {
  const { response } = answer;
  if (uid !== undefined && answer.kind === undefined) {
    throw refuse("expected webhook response of apiextensions.k8s.io/v1, Kind=ConversionReview, got /, Kind=");
  }
  if (!isJsonObject(response)) throw refuse("no response provided");
  const { uid: echoed = "", result, convertedObjects } = response;
  if (uid !== undefined && echoed !== uid) {
    throw refuse(`expected response.uid=${goQuote(uid)}, got ${goQuote(asText(echoed))}`);
  }
  const { status = "", message = "" } = isJsonObject(result) ? result : {};
  if (status !== "Success") {
    throw refuse(message === "" ? `response.result.status was '${asText(status)}', not 'Success'` : asText(message));
  }
  return isJsonArray(convertedObjects) ? convertedObjects : [];
}

/** Restores the original metadata on a converted object. A webhook may change only labels and annotations. */
function accepted(sent: KubernetesObject, converted: JsonValue, wanted: string, refuse: Refusals): KubernetesObject {
  if (!isJsonObject(converted)) throw refuse.type(`invalid type, expected=Unstructured, got=${goType(converted)}`);
  const { apiVersion = "", kind = "", metadata } = converted;
  if (apiVersion !== wanted) {
    throw refuse.type(`invalid groupVersion (expected ${wanted}, received ${groupVersion(asText(apiVersion))})`);
  }
  if (kind !== sent.kind) throw refuse.type(`invalid kind (expected ${sent.kind}, received ${kind})`);
  const shownMetadata = isJsonObject(metadata) ? metadata : {};
  for (const [name, shown] of [
    ["name", "name"],
    ["namespace", "namespace"],
    ["uid", "UID"],
  ] as const) {
    const [theirs, own] = [shownMetadata[name] ?? "", sent.metadata[name] ?? ""];
    if (theirs !== own) throw refuse.object(`must have the same ${shown}: ${own} != ${theirs}`);
  }
  const { labels: _labels, annotations: _annotations, ...kept } = sent.metadata;
  const labels = readTexts(shownMetadata, "labels", refuse.metadata);
  const annotations = readTexts(shownMetadata, "annotations", refuse.metadata);
  return {
    ...converted,
    apiVersion: wanted,
    kind: sent.kind,
    metadata: {
      ...kept,
      ...(labels === undefined ? {} : { labels }),
      ...(annotations === undefined ? {} : { annotations }),
    },
  };
}

function groupVersion(apiVersion: string): string {
  const { group, version } = parseApiVersion(apiVersion);
  return group === "" ? version : `${group}/${version}`;
}

function readTexts(
  metadata: JsonObject,
  name: "labels" | "annotations",
  refuse: (why: string) => ApiStatusError,
): Readonly<Record<string, string>> | undefined {
  const texts = metadata[name] ?? undefined;
  if (texts === undefined) return undefined;
  if (!isJsonObject(texts)) throw refuse(`invalid metadata.${name} of type ${goType(texts)} in converted object`);
  for (const [key, value = null] of Object.entries(texts)) {
    if (typeof value === "string") continue;
    throw refuse(`metadata.${name}[${key}] must be a string, but is ${goType(value)} in converted object`);
  }
  const given = texts as Readonly<Record<string, string>>;
  const [error] =
    name === "labels" ? validateLabels(given, "metadata.labels") : validateAnnotations(given, "metadata.annotation");
  if (error !== undefined) throw refuse(formatFieldError(error));
  return given;
}
