/**
 * The first releases ran their pods as the user 1000. An image without a numeric USER starts only with that setting, so an upgrade
 * keeps it until the values name `runAsUser`.
 */
import { type JsonObject, type KubernetesObject, memberAt, objectAt } from "@slipway/objects";

const id = 1000;

/** @param chosen the values of this installation and of the previous one. A user that was chosen goes with its value. */
export function formerUserOf(installed: KubernetesObject | undefined, chosen: readonly JsonObject[]): JsonObject {
  const { runAsUser, fsGroup } = objectAt(installed, "spec", "template", "spec", "securityContext");
  if (runAsUser !== id || chosen.some((each) => memberAt(each, "podSecurityContext", "runAsUser") !== undefined))
    return {};
  return { podSecurityContext: { runAsUser, ...(fsGroup === id && { fsGroup }) } };
}

/** The same as actions of Helm, which does not know the previous values. */
export function formatFormerUser(workload: string): string {
  return `{{- $former := lookup "apps/v1" "Deployment" .Release.Namespace "${workload}" | dig "spec" "template" "spec" "securityContext" dict }}
{{- if and (eq (toString $former.runAsUser) "${id}") (not (hasKey $values.podSecurityContext "runAsUser")) }}
  {{- $_ := set $values.podSecurityContext "runAsUser" ${id} }}
  {{- if and (eq (toString $former.fsGroup) "${id}") (not (hasKey $values.podSecurityContext "fsGroup")) }}
    {{- $_ := set $values.podSecurityContext "fsGroup" ${id} }}
  {{- end }}
{{- end }}`;
}
