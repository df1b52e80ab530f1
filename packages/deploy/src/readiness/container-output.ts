/** Makes what a container has written fit to be shown. */
import { type JsonObject, type KubernetesObject, type ObjectRef, objectsAt, shorten, textAt } from "@slipway/objects";
import type { ContainerExit } from "@slipway/objects/facts";
import { isCredentialName, maskPasswordsInText, SecretValues } from "@slipway/objects/secrets";

const maxLines = 10;
const maxLineLength = 400;
const colors = /\p{Cc}\[[\d;]*m/gu;

function containersOf(pod: KubernetesObject): readonly JsonObject[] {
  return ["initContainers", "containers"].flatMap((list) => objectsAt(pod, "spec", list));
}

/** The Secrets that a pod's containers can read, which those for pulling images are not. */
export function secretsOf(pod: KubernetesObject): readonly ObjectRef[] {
  const volumes = objectsAt(pod, "spec", "volumes");
  const within = (holders: readonly JsonObject[], ...path: string[]): JsonObject[] =>
    holders.flatMap((each) => objectsAt(each, ...path));
  const names = [
    ...within(containersOf(pod), "env").map((each) => textAt(each, "valueFrom", "secretKeyRef", "name")),
    ...within(containersOf(pod), "envFrom").map((each) => textAt(each, "secretRef", "name")),
    ...within(volumes, "projected", "sources").map((each) => textAt(each, "secret", "name")),
    ...volumes.map((each) => textAt(each, "secret", "secretName")),
  ];
  const { namespace = "" } = pod.metadata;
  return [...new Set(names)]
    .filter(Boolean)
    .map((name) => ({ group: "", version: "v1", kind: "Secret", namespace, name }));
}

/** The last lines of a text, without these values or anything that is named like a password. It masks before it cuts. */
export function maskedLines(
  text: string,
  pod: KubernetesObject,
  values: SecretValues = new SecretValues(),
): readonly string[] {
  for (const variable of containersOf(pod).flatMap((container) => objectsAt(container, "env"))) {
    if (isCredentialName(textAt(variable, "name"))) values.addGenerated({ value: textAt(variable, "value") });
  }
  return values
    .mask(text.replace(colors, ""))
    .split(/[\r\n]+/)
    .filter((line) => line.trim() !== "")
    .slice(-maxLines)
    .map((line) => shorten(maskPasswordsInText(line.trimEnd()), maxLineLength));
}

/**
 * What a status or an Event may quote of a failed probe and a termination message. Their readers may have no right to
 * logs, so a message that the kubelet may have copied from the log is left out, as is all output that may hold a Secret's value.
 */
export function storableOutput({ pod, container, terminated }: ContainerExit, probe = ""): readonly string[] {
  if (secretsOf(pod).length > 0) return probe.split(":", 1).filter(Boolean);
  const policy = containersOf(pod).find(({ name }) => name === container)?.terminationMessagePolicy;
  const message = policy === "FallbackToLogsOnError" ? "" : textAt(terminated, "message");
  return [probe, message].map((text) => shorten(maskedLines(text, pod).join(" "), maxLineLength)).filter(Boolean);
}
