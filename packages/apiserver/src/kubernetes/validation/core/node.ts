import {
  type FieldError,
  type JsonObject,
  type KubernetesObject,
  labelValue,
  objectsAt,
  qualifiedName,
  textAt,
  textsAt,
  valueAt,
  withValueAt,
} from "@slipway/objects";
import { goObject } from "../../../generic/go/internal-object.ts";
import { duplicateValue, forbidden, immutable, invalidValue, missing, named } from "../checks.ts";
import { networkErrors } from "../ip-addresses.ts";
import type { KindRules } from "../kind-rules.ts";
import { taintEffectErrors } from "./pod-scheduling.ts";

const notReady: JsonObject = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };

function newNode(node: KubernetesObject): KubernetesObject {
  const taints = objectsAt(node, "spec", "taints");
  const isTold = taints.some(({ key, effect }) => key === notReady.key && effect === notReady.effect);
  return withNetworks(
    isTold ? node : (withValueAt(node, ["spec", "taints"], [...taints, notReady]) as KubernetesObject),
  );
}

/** Keeps `podCIDR` equal to the first of `podCIDRs`. If they disagree, `podCIDR` wins. */
function withNetworks(node: KubernetesObject): KubernetesObject {
  const [one, all] = [textAt(node, "spec", "podCIDR"), textsAt(node, "spec", "podCIDRs")];
  if (one !== "" && all[0] !== one) return withValueAt(node, ["spec", "podCIDRs"], [one]) as KubernetesObject;
  const [first] = all;
  return one === "" && first !== undefined ? (withValueAt(node, ["spec", "podCIDR"], first) as KubernetesObject) : node;
}

function nodeErrors(node: KubernetesObject): FieldError[] {
  const seen = new Set<string>();
  const taints = objectsAt(node, "spec", "taints").flatMap((taint, index) => {
    const field = `metadata.taints[${index}]`;
    const [key, effect] = [textAt(taint, "key"), textAt(taint, "effect")];
    const pair = `${key}:${effect}`;
    const isRepeated = seen.has(pair);
    seen.add(pair);
    return [
      ...qualifiedName(key).map((detail) => invalidValue(`${field}.key`, key, detail)),
      ...named("value", labelValue)(taint, field),
      ...(effect === "" ? [missing(`${field}.effect`)] : taintEffectErrors(effect, `${field}.effect`)),
      ...(isRepeated
        ? [duplicateValue(field, goObject(taint, "core.Taint"), "taints must be unique by key and effect pair")]
        : []),
    ];
  });
  const networks = textsAt(node, "spec", "podCIDRs").flatMap((range, index) =>
    networkErrors(range, `spec.podCIDRs[${index}]`),
  );
  return [...taints, ...networks];
}

function nodeChangeErrors(node: KubernetesObject, old: KubernetesObject): FieldError[] {
  const isChanged = (name: string): boolean => immutable(node, old, "spec", name).length > 0;
  const setOnce = Object.entries({ podCIDRs: "podCIDR", providerID: "providerID" })
    .filter(([name]) => valueAt(old, "spec", name) !== undefined && isChanged(name))
    .map(([name, word]) => forbidden(`spec.${name}`, `node updates may not change ${word} except from "" to valid`));
  return [
    ...nodeErrors(node),
    ...setOnce,
    ...(isChanged("externalID") ? [forbidden("spec.externalID", "may not be updated")] : []),
  ];
}

export const nodeRules: Readonly<Record<string, KindRules>> = {
  "core.v1.Node": {
    keepsStatus: true,
    accept: withNetworks,
    prepareForCreate: newNode,
    prepareForUpdate: withNetworks,
    validate: nodeErrors,
    validateUpdate: nodeChangeErrors,
  },
};
