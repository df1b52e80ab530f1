import { isJsonArray, isJsonObject, type JsonObject, type JsonValue } from "../json/json.ts";
import { addQuantities, compareQuantities, formatQuantity, parseQuantity, type Quantity } from "../meta/quantity.ts";

/** Amounts of resources by their names. */
export type Amounts = ReadonlyMap<string, Quantity>;

/** What a pod needs of each resource: see {@link podAmounts}. */
export function podResources(spec: JsonObject, kind: "limits" | "requests"): Readonly<Record<string, string>> {
  return Object.fromEntries(Array.from(podAmounts(spec, kind), ([name, amount]) => [name, formatQuantity(amount)]));
}

/**
 * Computes a pod's effective `requests` or `limits` from its containers. Each is the greater of the sum over running
 * containers and the largest init container plus the sidecars started before it.
 */
function podAmounts(spec: JsonObject, kind: "limits" | "requests"): Amounts {
  const amountsOf = (container: JsonObject): Amounts => readAmounts(container, kind);
  let running = objectsOf(spec.containers).map(amountsOf).reduce(sumAmounts, new Map());
  let sidecars: Amounts = new Map();
  let initial: Amounts = new Map();
  for (const container of objectsOf(spec.initContainers)) {
    const own = amountsOf(container);
    if (container.restartPolicy === "Always") {
      running = sumAmounts(running, own);
      sidecars = sumAmounts(sidecars, own);
      initial = largest(initial, sidecars);
    } else {
      initial = largest(initial, sumAmounts(own, sidecars));
    }
  }
  return largest(running, initial);
}

/** Like {@link podAmounts}, but pod-level resources take precedence. */
export function wholePodAmounts(spec: JsonObject, kind: "limits" | "requests"): Amounts {
  return new Map([...podAmounts(spec, kind), ...readAmounts(spec, kind)]);
}

function objectsOf(value: JsonValue | undefined): readonly JsonObject[] {
  return isJsonArray(value) ? value.filter(isJsonObject) : [];
}

function readAmounts({ resources }: JsonObject, kind: string): Amounts {
  return parseAmounts(isJsonObject(resources) ? resources[kind] : undefined);
}

/** A list of resources, `{"cpu":"100m"}`, as numbers. */
export function parseAmounts(amounts: JsonValue | undefined): Amounts {
  if (!isJsonObject(amounts)) return new Map();
  return new Map(Object.entries(amounts).map(([name, amount]) => [name, parseQuantity(String(amount))]));
}

export function sumAmounts(a: Amounts, b: Amounts): Amounts {
  const total = new Map(a);
  for (const [name, amount] of b) {
    const other = total.get(name);
    total.set(name, other === undefined ? amount : addQuantities(other, amount));
  }
  return total;
}

function largest(a: Amounts, b: Amounts): Amounts {
  const most = new Map(a);
  for (const [name, amount] of b) {
    const other = most.get(name);
    if (other === undefined || compareQuantities(amount, other) > 0) most.set(name, amount);
  }
  return most;
}
