/** The tests of a Helm chart, as the objects of a verification. */
import type { JsonObject, KubernetesObject } from "@slipway/objects";

const hookAnnotation = "helm.sh/hook";

/** Keeps an evicted pod from failing a test, because an eviction says nothing about the release. */
const podFailurePolicy = { rules: [{ action: "Ignore", onPodConditions: [{ type: "DisruptionTarget" }] }] };

/** The tests among a chart's objects. Many have random names, so their Jobs become `PREFIX-test-1` and so on, in Helm's order by name. */
export function testsAmong(objects: readonly JsonObject[], prefix: string): readonly KubernetesObject[] {
  const tests = (objects as readonly KubernetesObject[]).flatMap((object) => {
    const { [hookAnnotation]: events = "", ...annotations } = object.metadata.annotations ?? {};
    const isTest = /(?:^|,)\s*test(?:-success)?\s*(?:,|$)/i.test(events);
    return isTest ? { ...object, metadata: { ...object.metadata, annotations } } : [];
  });
  const runs = tests
    .filter(({ kind }) => kind === "Pod" || kind === "Job")
    .sort((a, b) => ((a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1));
  const numberOf = (index: number): string => `${index + 1}`.padStart(`${runs.length}`.length, "0");
  return [
    ...tests.filter((each) => !runs.includes(each)),
    ...runs.map((each, index) => asJob(each, `${prefix}-test-${numberOf(index)}`)),
  ];
}

/** Makes a Job of a test, so that the kind needs no right to make pods. */
function asJob(test: KubernetesObject, name: string): KubernetesObject {
  const { namespace, labels, annotations } = test.metadata;
  const metadata = { name, namespace, labels, annotations };
  if (test.kind === "Job") return { ...test, metadata };
  const spec = test.spec as JsonObject; // the server validates it
  const backoffLimit = spec.restartPolicy === "OnFailure" ? 3 : 0;
  const template = { metadata: { labels, annotations }, spec: { ...spec, restartPolicy: "Never" } };
  return { apiVersion: "batch/v1", kind: "Job", metadata, spec: { backoffLimit, podFailurePolicy, template } };
}
