import type { IConstruct } from "constructs";
import { CHART, isMarked } from "./marker.ts";

/** jsii stores the fully qualified name under this symbol on each class it compiles, such as those of cdk8s-plus. */
const JSII: unique symbol = Symbol.for("jsii.rtti");

interface JsiiClass {
  readonly name: string;
  readonly [JSII]?: { readonly fqn: string; readonly version: string };
}

/**
 * Returns the class that renders `object`, with package and version if known: `cdk8s-plus-33.Deployment@2.5.57` or
 * `ApiObject`. A default child (id `Default` or `Resource`) is attributed to its enclosing construct.
 */
export function transformerOf(object: IConstruct): string {
  let construct = object;
  for (let { scope } = construct.node; scope !== undefined; { scope } = construct.node) {
    if (!/^(?:Default|Resource)$/.test(construct.node.id) || isMarked(scope, CHART)) break;
    construct = scope;
  }
  const type = construct.constructor as unknown as JsiiClass;
  // Subclasses inherit the jsii marker, but it does not describe them.
  const known = Object.hasOwn(type, JSII) ? type[JSII] : undefined;
  return known === undefined ? type.name : `${known.fqn}@${known.version}`;
}
