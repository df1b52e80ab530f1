import { type HttpsAnswer, type HttpsClient, HttpsError, type HttpsRequest } from "@slipway/apiserver";
import { formatJson, isJsonObject, type JsonValue, parseJson } from "@slipway/objects";
import type { Difference } from "./difference.ts";
import type { HttpStep, RecordedCall } from "./recording.ts";
import type { Sender } from "./sender.ts";
import { type ComparisonOptions, compareValues } from "./value-comparison.ts";

/** Recordings have this for the authority of their webhooks. */
const placeholder = '"CA-BUNDLE"';
const bundle = JSON.stringify(btoa("-----BEGIN CERTIFICATE-----\n"));

/** Webhooks that gave no answer, and why, by the path of their URL. */
const silent: Readonly<Record<string, string>> = {
  "/check": "dial tcp 127.0.0.1:1: connect: connection refused",
  "/closes": "EOF",
  "/other-ca": "tls: failed to verify certificate: x509: certificate signed by unknown authority",
  "/slow": "context deadline exceeded",
  "/slow-ignored": "context deadline exceeded",
  "/x": "dial tcp 127.0.0.1:1: connect: connection refused",
};

type Respond = (path: string, review: JsonValue) => JsonValue;

interface Call {
  readonly path: string;
  readonly review: JsonValue;
}

/** Answers the calls that a step causes as they were answered when it was recorded, and remembers them. */
export class RecordedWebhooks implements HttpsClient {
  #expected: RecordedCall[] = [];
  #made: Call[] = [];

  readonly #respond: Respond | undefined;

  /** @param respond computes the responses, for recordings that kept only the requests */
  constructor(respond?: Respond) {
    this.#respond = respond;
  }

  begin({ calls }: HttpStep): void {
    this.#expected = [...calls];
    this.#made = [];
  }

  async post({ url, body }: HttpsRequest): Promise<HttpsAnswer> {
    const { pathname, search } = new URL(url);
    const path = pathname + search;
    const review = parseJson(body);
    this.#made.push({ path, review });
    const index = this.#expected.findIndex((call) => call.path === path);
    const [call] = index === -1 ? [] : this.#expected.splice(index, 1);
    const answer = call?.answer ?? (this.#respond && { response: this.#respond(pathname, review) });
    if (answer === undefined) throw new HttpsError(`Post "${url}": ${silent[pathname] ?? "nobody was called"}`);
    if ("response" in answer) {
      const { kind = null, apiVersion = null, request } = isJsonObject(review) ? review : {};
      const uid = isJsonObject(request) ? request.uid : undefined;
      const response = isJsonObject(answer.response) ? answer.response : {};
      const text = formatJson({ kind, apiVersion, response: { uid, ...response } });
      return { status: 200, type: "application/json", body: text };
    }
    // A redirect led to a page that is not there.
    const status = answer.status === 302 ? 404 : answer.status;
    return { status, type: answer.type, body: withUid(answer.text, call?.review, review) };
  }

  /** What was asked otherwise than recorded. Validating webhooks are asked at once, so their order does not count. */
  compare({ calls }: HttpStep, options: ComparisonOptions): Difference[] {
    const made = [...this.#made];
    const asked = calls.filter(({ review }) => isJsonObject(review));
    const differences = asked.flatMap(({ path, review = null }): Difference[] => {
      const index = made.findIndex((call) => call.path === path);
      const [call] = index === -1 ? [] : made.splice(index, 1);
      if (call === undefined) return [{ path: `call ${path}`, expected: "made", got: "not made" }];
      return compareValues(review, call.review, `call ${path}`, options);
    });
    const more = made.filter(({ path }) => silent[path.replace(/\?.*/, "")] === undefined);
    return [...differences, ...more.map(({ path }) => ({ path: `call ${path}`, expected: "not made", got: "made" }))];
  }
}

/** An answer that repeated the uid of the recorded request repeats ours. */
function withUid(text: string, recorded: JsonValue | undefined, ours: JsonValue): string {
  const [theirs, own] = [recorded, ours].map((review) => {
    const request = isJsonObject(review) ? review.request : undefined;
    return isJsonObject(request) ? String(request.uid) : "";
  });
  return theirs === undefined || theirs === "" ? text : text.replaceAll(theirs, own ?? "");
}

/** Sends a bundle that can be one where the recording has none. */
export function withBundles(sender: Sender): Sender {
  return {
    async send(request) {
      const response = await sender.send({ ...request, body: request.body?.replaceAll(placeholder, bundle) });
      return {
        ...response,
        body: response.headers["content-type"]?.[0] === "application/json" ? shown(response.body) : response.body,
      };
    },
  };
}

async function* shown(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const chunk of body) {
    const text = Buffer.from(chunk).toString("latin1");
    yield Buffer.from(text.replaceAll(bundle, placeholder), "latin1");
  }
}
