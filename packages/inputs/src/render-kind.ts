import { hash } from "node:crypto";
import { statSync } from "node:fs";
import { basename, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { LiveObject } from "@slipway/kinds";
import {
  type BuiltKind,
  buildKind,
  describeChild,
  remedyForStop,
  renderOffline,
  renderWithStandIns,
} from "@slipway/kinds/build";
import { createRenderer, type Renderer } from "@slipway/kinds/sandbox";
import { type Compiled, type JsonObject, SlipwayError } from "@slipway/objects";
import { escapeControls } from "@slipway/objects/compose";
import { createChildChecker } from "./kind-modules/child-checker.ts";
import { loadProjectStandIns } from "./kind-modules/project-stand-ins.ts";

export { defineStandIn, type StandIn } from "@slipway/kinds/build";

/** What {@link renderKind} uses in place of a cluster. */
export interface RenderKindOptions {
  /** The values for the module's `config` schema. */
  readonly config?: object | undefined;
  /** The objects in the imagined cluster, for `observed`, `lookup` and `list`. @default none */
  readonly observed?: readonly object[] | undefined;
}

/** The result of {@link renderKind}. */
export interface RenderedKind {
  /** In the order in which they would be applied. */
  readonly children: LiveObject[];
  /** What `render` returned. */
  readonly status: Omit<LiveObject, "apiVersion" | "kind" | "metadata">;
  /** Likely mistakes that a cluster would accept. */
  readonly warnings: string[];
  /**
   * What `need` lacks, and why `readyWhen` holds children up: `["waiting for the VPC's id"]`. Absent if there is nothing.
   * While `need` lacks a value, `children` has only those that would be applied, and `status` is empty.
   */
  readonly waiting?: string[];
}

let shared: Renderer | undefined;
/** The last build of each module, and what it was made from. */
const builds = new Map<string, { readonly kind: BuiltKind; readonly inputs: string }>();

/**
 * Renders an instance without a cluster, in the controller's sandbox. The instance is defaulted and validated as an API
 * server would do it, and the children as `slipway synth` does. `secret(key)` returns a fixed placeholder.
 *
 * @param instance needs only `metadata.name` and `spec`
 * @throws {SlipwayError} `INVALID_KIND` for the module, and `RENDER_FAILED` for the instance or its result.
 * @example
 * const { children } = await renderKind("web-app.ts", { metadata: { name: "shop" }, spec: { image: "nginx" } });
 * assert.ok(children.some(({ kind }) => kind === "Deployment"));
 */
export async function renderKind(
  modulePath: string | URL,
  instance: object,
  { config, observed = [] }: RenderKindOptions = {},
): Promise<RenderedKind> {
  const module = typeof modulePath === "string" ? resolve(modulePath) : fileURLToPath(modulePath);
  const inputsOf = ({ files }: BuiltKind): string =>
    JSON.stringify([config, files.map((file) => statSync(file, { throwIfNoEntry: false })?.ctimeMs)]);
  const last = builds.get(module);
  const kind =
    last !== undefined && last.inputs === inputsOf(last.kind)
      ? last.kind
      : await buildKind(module, { config: asJson(config) });
  builds.set(module, { kind, inputs: inputsOf(kind) });
  shared ??= createRenderer({ log: (line) => process.stderr.write(escapeControls(`${line}\n`)) });
  return renderInstance(kind, asJson(instance) ?? {}, {
    renderer: shared,
    module,
    observed: observed.map((each) => asJson(each) ?? {}),
  });
}

/** Drops members that are undefined, as sending the object would. */
function asJson(value: object | undefined): JsonObject | undefined {
  return value && JSON.parse(JSON.stringify(value));
}

interface Rendering extends Pick<Parameters<typeof renderOffline>[2], "read" | "inVersion"> {
  readonly renderer: Renderer;
  readonly module: string;
  readonly observed: readonly JsonObject[];
  /** Lets the stand-ins of the project in `cwd` help past a `need`. `note` is told of that, and of where the render has stopped. */
  readonly project?: { readonly cwd: string; note(text: string): void } | undefined;
}

/** {@link renderKind} for a module that is built already. */
export async function renderInstance(
  { definition: { spec }, files }: Pick<BuiltKind, "definition" | "files">,
  instance: JsonObject,
  { renderer, module, observed, read, inVersion, project }: Rendering,
): Promise<RenderedKind> {
  const revision = hash("sha256", `${spec.bundle} ${spec.sourceMap}`);
  const warnings: string[] = [];
  const checker = createChildChecker({ module, files, scope: spec.scope }, (message) => void warnings.push(message));
  const options = { renderer, revision, observed, read, inVersion };
  let rendering = await renderOffline(spec, instance, options);
  if (project && rendering.stop?.hasAsked) {
    const cast = { ...(await loadProjectStandIns(module, project.cwd)), schemaOf: checker.schemaOf };
    if (cast.standIns.length > 0 || cast.failure !== undefined) {
      project.note(`stand-ins play the cluster, because the render of ${spec.kind} has reached a need.`);
      rendering = await renderWithStandIns(spec, instance, { ...options, cast });
    }
  }
  const { children, status, problems, waiting, stop } = rendering;
  if (project && stop) {
    const fact = `${stop.place ?? basename(module)}: the render has stopped at this need, which is ${stop.needs}.`;
    const byHand = stop.hasAsked && !stop.standInFailure ? " Or pass the objects with --observed FILE." : "";
    project.note(`${fact} ${remedyForStop(spec.kind, stop)}${byHand}`);
  }
  const objects = children.map(({ value }) => value.toJSON() as LiveObject);
  const errors = [...problems];
  for (const { severity, index, field, fact } of checker.check(objects)) {
    const parts = [describeChild(children[index] as Compiled), field, fact];
    (severity === "error" ? errors : warnings).push(parts.filter(Boolean).join(": "));
  }
  if (errors.length > 0) throw new SlipwayError(errors.join("\n"), { code: "RENDER_FAILED" });
  return { children: objects, status, warnings, ...(waiting && { waiting: [...waiting] }) };
}
