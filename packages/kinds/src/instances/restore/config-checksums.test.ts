import { CONFIG_CHECKSUM, createTarget, withConfigChecksums } from "@slipway/deploy/engine";
import { type KubernetesObject, textAt } from "@slipway/objects";
import { keyOf } from "@slipway/objects/facts";
import { expect, test } from "vitest";
import { annotated, object, parent } from "../../../../../tests/support/fake-pass.ts";
import { formatInstanceRecord, instanceRecordAnnotation } from "../../record/instance-record.ts";
import { withRestoredChecksums } from "./config-checksums.ts";

const template = { spec: { containers: [{ envFrom: [{ configMapRef: { name: "a" } }] }] } };
const web = annotated(object("Deployment/web", { spec: { template } }), { "slipway/restart-on-config-change": "true" });
const render = (mode: string, namespace?: string) => {
  const targets = [web, object("ConfigMap/a", { data: { mode } })].map((each) => createTarget(each));
  return withConfigChecksums(targets, { name: "shop", namespace: "n" }, namespace);
};
const checksumOf = (targets: readonly { body: KubernetesObject }[]) =>
  textAt(targets[0]?.body, "spec", "template", "metadata", "annotations", CONFIG_CHECKSUM);
const record = formatInstanceRecord({ uid: "earlier", namespace: "former", name: "shop", children: [] });
const copy = annotated(parent.object, { [instanceRecordAnnotation]: record });
const restored = render("a", "former")[0]?.body;
const taken = withRestoredChecksums(render("a"), new Map(), copy)[0]?.body;

test.for<[string, KubernetesObject, KubernetesObject | undefined, string, string | undefined]>([
  ["was never restored", parent.object, undefined, "a", undefined],
  ["is restored from another namespace", copy, restored, "a", "former"],
  ["has yet to be restored", copy, undefined, "a", "former"],
  ["has outlasted the record of its restore", parent.object, taken, "a", "former"],
  ["gets other settings after its restore", copy, restored, "b", undefined],
])("the checksum of a workload that %s", ([, instance, live, mode, namespace]) => {
  const targets = withRestoredChecksums(render(mode), new Map(live && [[keyOf(live), live]]), instance);
  expect(checksumOf(targets)).toBe(checksumOf(render(mode, namespace)));
});
