import { groupOf, type KubernetesObject } from "@slipway/objects";
import { shellWord } from "@slipway/objects/facts";

/** Names an object in a command of kubectl. */
export function kubectlArgumentsFor({
  apiVersion,
  kind,
  metadata: { name = "", namespace },
}: KubernetesObject): string {
  const group = groupOf(apiVersion);
  const type = kind.toLowerCase() + (group.includes(".") ? `.${group}` : "");
  return `${type} ${shellWord(name)}${namespace === undefined ? "" : ` -n ${namespace}`}`;
}
