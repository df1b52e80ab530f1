/** Turns the classes by which a module names resources into kubectl's names, which are all that the controller knows. */
import { ApiObject, App, Chart } from "@slipway/core";
import type { ImportedClass } from "../author/render-context.ts";
import { pluralOf } from "../definition/plural.ts";

/** @throws if `given` is a class that does not say its resource. */
export function resourceOf(given: unknown): { readonly resource: string; readonly version?: string } {
  if (typeof given !== "function") return { resource: given as string }; // the host checks it
  const imported = (given as Partial<ImportedClass>)["~resource"];
  if (imported === undefined) throw new Error(describeUnnamed(given as ConstructClass));
  return { resource: nameOf(imported.plural, imported.group), version: imported.version };
}

/** The class or the name in an entry of `creates`, `reads` or `holdsData`. */
export function resourceIn(entry: unknown): unknown {
  return typeof entry === "object" && entry !== null && "resource" in entry ? entry.resource : entry;
}

function nameOf(plural: string, group: string): string {
  return group === "" ? plural : `${plural}.${group}`;
}

interface ConstructClass {
  new (scope: Chart, id: string, props: object): ApiObject;
  /** The classes of `cdk8s import` have this. */
  readonly GVK?: Pick<ApiObject, "apiVersion" | "kind">;
}

/** A plural that is guessed is only offered to the author, because it would decide the kind's rights. */
function describeUnnamed(given: ConstructClass): string {
  const made = given.GVK ?? tryToMake(given);
  if (made === undefined)
    return 'a Helm chart or another construct is not a resource. Name the resource of each object that it makes, such as Deployment or "deployments.apps".';
  const group = made.apiVersion.replace(/\/?[^/]*$/, "");
  const name = nameOf(made.kind === "Endpoints" ? "endpoints" : pluralOf(made), group);
  const doubt = group.includes(".") ? ", if kubectl api-resources shows that plural" : "";
  return `the class of ${made.kind} does not name its resource, because it comes from cdk8s or an earlier import. Write "${name}"${doubt}, or run slipway import again and use its class.`;
}

function tryToMake(given: ConstructClass): ApiObject | undefined {
  try {
    const object = ApiObject.of(new given(new Chart(new App(), "chart"), "object", {}));
    return object.kind && object.apiVersion ? object : undefined;
  } catch {
    return undefined; // it needs properties, or is no single object
  }
}
