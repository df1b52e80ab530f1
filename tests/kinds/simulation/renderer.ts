/** Renders the simulated kinds without a sandbox, and asks for what they read as the sandbox does. */

import type { Renderer } from "@slipway/kinds/sandbox";
import { createValue, type JsonObject } from "@slipway/objects";
import { withUniqueValues } from "../../../packages/kinds/src/record/unique-values.ts";
import type { Lookup, RenderInput, RenderResult } from "../../../packages/kinds/src/render/renderer.ts";
import { childrenOf, childrenOfVault, closedMark, type Gate, type Spec, silentRelease } from "./children.ts";
import { actionOf, hooksOf } from "./hooks.ts";
import { specSchemaOf } from "./kind.ts";

/** Never generates the same password twice. */
export function createRenderer(): Renderer {
  let count = 0;
  return {
    specSchema: async (_revision, { config }) => specSchemaOf(config ?? {}),
    async render(_revision, { config }, input) {
      if (config?.isRouted) return rendered(input.name, [routeOf(input)]);
      if (config?.isVault) return rendered(input.name, childrenOfVault(input.name, input.spec));
      try {
        return renderApp(input, config ?? {}, () => `password${++count}`.padEnd(32, "x"));
      } catch (error) {
        return { outcome: "failed", message: String(error) };
      }
    },
    async [Symbol.asyncDispose]() {},
  };
}

function routeOf({ name, spec: { host } }: RenderInput) {
  const route = { apiVersion: "v1", metadata: { name }, spec: { type: "ExternalName", externalName: host } };
  return { kind: "Service", ...withUniqueValues(route, [`host=${host}`]) };
}

function renderApp(input: RenderInput, config: JsonObject, generate: () => string): RenderResult {
  const { name, namespace, secrets } = input;
  const spec = { ...input.spec, replicas: config.isRenamed ? input.spec.size : input.spec.replicas } as Spec;
  const { gate } = spec;
  const [isOpen, isMet] = [gate === undefined || read(gate, input), !spec.needs || read("need", input)];
  if (typeof isOpen !== "boolean") return { outcome: "needs", lookup: isOpen };
  if (typeof isMet !== "boolean") return { outcome: "needs", lookup: isMet };
  const password = secrets.password || generate();
  const children = childrenOf(name, spec, config as never, password, isOpen);
  const hooks = config.hasHooks && isMet ? hooksOf(children.at(-1) as never) : [];
  const observes = gate === "observed";
  const asked = [
    ...(gate === "labels" || gate === "annotations" ? [{ sort: gate }] : []),
    ...(observes ? [{ sort: gate, group: "", kind: "ConfigMap", namespace, name }] : []),
  ];
  return {
    // While `need` waits, only the observed child is applied.
    ...rendered(
      name,
      isMet ? children : children.slice(0, observes ? 1 : 0),
      config.hasAction && isMet ? [...hooks, actionOf(name)] : hooks,
    ),
    status: config.statusField && isMet ? { [`${config.statusField}`]: name } : {},
    generated: secrets.password || !isMet ? {} : { password },
    observes,
    asked: config.release === silentRelease ? undefined : asked,
    needs: isMet ? undefined : "waiting for its gate",
  };
}

/** Whether a gate is open, or what has to be fetched to tell. */
function read(gate: Gate, input: RenderInput): boolean | Lookup {
  if (gate === "labels" || gate === "annotations") return input[gate]?.[closedMark] === undefined;
  if (gate === "observed") {
    const live = input.observed.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === input.name);
    return live?.metadata.annotations?.[closedMark] === undefined;
  }
  const name = `${input.name}-${gate}`;
  const which = gate === "list" ? { name: "", selector: JSON.stringify({ [closedMark]: name }) } : { name };
  const answer = input.lookups.find((each) => each.name === which.name);
  if (answer === undefined) return { resource: "serviceaccounts", ...which };
  return (answer.object ?? answer.items?.[0]) === undefined;
}

function rendered(instance: string, objects: readonly { kind: string }[], hooks: typeof objects = []) {
  const children = [...hooks, ...objects].map((each) => ({
    value: createValue(each),
    instance,
    component: each.kind,
    transformer: "",
  }));
  const dependsOn = children.slice(hooks.length).filter(({ component }) => component === "Job");
  if (dependsOn.length > 0) Object.assign(children.at(-1) ?? {}, { dependsOn });
  return { outcome: "rendered", children, status: {}, generated: {}, observes: false, asked: [] } as const;
}
