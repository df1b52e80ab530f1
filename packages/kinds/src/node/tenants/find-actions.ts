/**
 * A kind declares no actions: its render calls `action`. A render may need a config, a cluster or one particular spec to get
 * there, so the names are read from the bundle, which has no unused code and keeps the names of functions.
 */
import { byCodeUnit, type JsonObject, SlipwayError, textAt } from "@slipway/objects";
import { isVerification } from "@slipway/objects/facts";
import { parseSync, Visitor } from "rolldown/utils";
import { instanceCrd } from "../../definition/instance-crd.ts";
import type { KindSpec } from "../../definition/kind-definition.ts";
import { decompressCode } from "../../definition/packed-code.ts";
import { renderOffline } from "../../render/offline.ts";
import { SpecSamples } from "../../schema/sample-edits.ts";
import { exampleInstance } from "../../tenants/example-instance.ts";
import { type OfferedActions, unknownActions } from "../../tenants/offered-kind.ts";
import { createRenderer } from "../sandbox/index.ts";

export async function findActions(kind: KindSpec): Promise<OfferedActions> {
  const code = decompressCode(kind.bundle);
  if (code === undefined) return unknownActions;
  const { names, isComplete } = writtenActions(new TextDecoder().decode(code));
  const computed = isComplete ? [] : await renderedActions(kind);
  return { names: [...new Set([...names, ...computed])].sort(byCodeUnit), isComplete };
}

function writtenActions(code: string): OfferedActions {
  // The bundler numbers a function whose name is taken, and only Slipway's own `action` ends with `markAction`.
  const declarations = [...code.matchAll(/function (action(?:\$\d+)?)\((?:(?!function ).)*?markAction/gs)];
  const action = declarations[0]?.[1];
  if (action === undefined) return { names: [], isComplete: true };
  const names: string[] = [];
  let uses = -1; // the declaration is no use
  new Visitor({
    Identifier({ name }) {
      if (name === action) uses += 1;
    },
    // A member of this name, as in a Job's failure policy, is no use either.
    Property({ key, computed }) {
      if (!computed && key.type === "Identifier" && key.name === action) uses -= 1;
    },
    MemberExpression({ property, computed }) {
      if (!computed && property.type === "Identifier" && property.name === action) uses -= 1;
    },
    CallExpression({ callee, arguments: [, name] }) {
      if (callee.type !== "Identifier" || callee.name !== action || name === undefined) return;
      const [, literal] = /^["'`]([a-z0-9-]+)["'`]$/.exec(code.slice(name.start, name.end)) ?? [];
      if (literal !== undefined) names.push(literal);
    },
  }).visit(parseSync("bundle.js", code).program);
  return { names, isComplete: names.length === uses };
}

/** Finds computed names by rendering made-up instances. The renders get no config, which is not for tenants to see. */
async function renderedActions(kind: KindSpec): Promise<readonly string[]> {
  await using renderer = createRenderer({ log() {} });
  const { instance } = exampleInstance(instanceCrd(kind));
  const options = { renderer, revision: `${kind.plural}.${kind.group}`, observed: [] };
  const marks: string[] = [];
  for (const spec of [instance.spec, ...new SpecSamples(kind.schema.spec).specs()]) {
    try {
      const { children } = await renderOffline({ ...kind, config: {} }, { ...instance, spec }, options);
      for (const { value } of children)
        marks.push(textAt(value.toJSON() as JsonObject, "metadata", "annotations", "slipway/action"));
    } catch (error) {
      if (!SlipwayError.isSlipwayError(error)) throw error;
    }
  }
  return marks.flatMap((mark) => mark.split(",")).filter((name) => name !== "" && !isVerification(name));
}
