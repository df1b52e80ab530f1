/** The tests of a Helm chart, as the objects of a verification. */
import type { JsonObject, KubernetesObject } from "@slipway/objects";

const hookAnnotation = "helm.sh/hook";

/** A Pod becomes a Job, so that the kind needs no right to make pods. Many tests have random names, so each Job gets a number instead. */
export function testsAmong(objects: readonly JsonObject[], releaseName: string): readonly KubernetesObject[] {
  let count = 0;
  return (objects as readonly KubernetesObject[]).flatMap((object) => {
    const { [hookAnnotation]: events = "", ...annotations } = object.metadata.annotations ?? {};
    if (!/(?:^|,)\s*test(?:-success)?\s*(?:,|$)/i.test(events)) return [];
    if (object.kind !== "Pod" && object.kind !== "Job")
      return { ...object, metadata: { ...object.metadata, annotations } };
    const { namespace, labels } = object.metadata;
    const metadata = { name: `${releaseName}-test-${++count}`, namespace, labels, annotations };
    if (object.kind === "Job") return { ...object, metadata };
    const spec = object.spec as JsonObject; // the server validates it
    const retries = spec.restartPolicy === "OnFailure";
    const template = { metadata: { labels, annotations }, spec: { ...spec, restartPolicy: "Never" } };
    return { apiVersion: "batch/v1", kind: "Job", metadata, spec: { backoffLimit: retries ? 3 : 0, template } };
  });
}
