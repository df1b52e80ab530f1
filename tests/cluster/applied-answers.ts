import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { formatJson, isJsonObject, type JsonObject, type KubernetesObject, parseJson } from "@slipway/objects";
import { mapBounded } from "../replay/map-bounded.ts";
import { readBytes, type Sender } from "../replay/sender.ts";
import { randomApplies } from "./random-applies.ts";

/** The sequences whose answers by kube-apiserver are recorded in tests/recordings/apply. */
export const recordedSeeds: readonly string[] = Array.from({ length: 5_000 }, (_, index) => `s${index}`);

/** How many writes a sequence has. */
const LENGTH = 6;

/** A line for each seed, with a short digest of its answers. */
export function digestsOf(seeds: readonly string[], namespace: string, sender: Sender): Promise<string[]> {
  return mapBounded(
    seeds,
    8,
    async (seed) => `${seed} ${digest((await answersTo(seed, namespace, sender)).join("\n"))}`,
  );
}

export function recordedDigests(): string[] {
  return readFileSync("tests/recordings/apply/answers.txt", "utf8").trimEnd().split("\n");
}

function digest(answer: string): string {
  return createHash("sha256").update(answer).digest("hex").slice(0, 8);
}

/** Sends the sequence of a seed and gives the answers, without what differs from one server to the next. */
export async function answersTo(seed: string, namespace: string, sender: Sender): Promise<string[]> {
  const answers: string[] = [];
  let version: string | undefined;
  for (const write of randomApplies(namespace, seed, LENGTH)) {
    const response = await sender.send({ ...write, body: write.body?.replace("VERSION", version ?? "1") });
    const body = parseJson(Buffer.from(await readBytes(response)).toString()) as JsonObject;
    if (response.status >= 300) {
      answers.push(`${response.status} ${withSortedCauses(body)}`);
      continue;
    }
    const object = body as KubernetesObject;
    const { resourceVersion } = object.metadata;
    answers.push(`${resourceVersion === version ? "unchanged" : "written"} ${withoutOccasion(object)}`);
    version = resourceVersion;
  }
  return answers;
}

/** kube-apiserver lists causes in any order, also in the message about an invalid object. */
function withSortedCauses(status: JsonObject): string {
  const { details, message, ...rest } = status as { details?: { causes?: readonly JsonObject[] }; message: string };
  const causes = (details?.causes ?? []).map((cause) => formatJson(cause)).sort();
  const said = message.includes(" is invalid: [") ? {} : { message };
  return formatJson({ ...rest, ...said, details: { ...details, causes } });
}

/** The order of `managedFields` depends on whether two writes fell into the same second. */
function withoutOccasion(object: KubernetesObject): string {
  const { metadata, ...rest } = object;
  const {
    uid: _uid,
    resourceVersion: _version,
    creationTimestamp: _created,
    namespace: _namespace,
    managedFields = [],
    ...kept
  } = metadata;
  const entries = managedFields.filter(isJsonObject).map(({ time, ...entry }) => {
    return formatJson({ ...entry, isTimed: time !== undefined });
  });
  return formatJson({ ...rest, metadata: { ...kept, managedFields: entries.sort() } });
}
