import type { Chart } from "@slipway/core";
import type { CreateEntry, KindSettings, ReadEntry } from "./kind-settings.ts";
import type { ClusterContext, RenderContext, Untyped } from "./render-context.ts";
import type { UnlessMistaken } from "./render-result.ts";

/** A Standard JSON Schema, such as those of zod 4 and ArkType, or a plain JSON Schema. */
type Schema = object;

type TypeOf<S, Side extends "input" | "output"> = S extends { readonly "~standard": { readonly types?: infer Types } }
  ? NonNullable<Types> extends Record<Side, infer Value>
    ? Value
    : Untyped
  : S extends { readonly static: infer Value }
    ? Value
    : S extends undefined
      ? Record<string, never>
      : Untyped;

/** The paths of a value's fields: `storage.size`, `ports[*].number`. Below six levels, any path passes. */
type FieldPath<Value, Depth extends readonly 0[] = []> = Depth["length"] extends 6
  ? string
  : Value extends object
    ? string extends keyof Value
      ? string
      : { [Name in keyof Value & string]-?: Name | `${Name}${PathBelow<Value[Name], [...Depth, 0]>}` }[keyof Value &
          string]
    : never;

type PathBelow<Value, Depth extends readonly 0[]> = Value extends readonly (infer Item)[]
  ? `[*].${FieldPath<Item, Depth>}`
  : string extends keyof Value
    ? `${"[*]." | "."}${string}`
    : `.${FieldPath<Value, Depth>}`;

/** What {@link defineKind} takes and returns: a kind's names and settings, its schemas, and its `render` function. */
export interface Kind<
  Spec extends Schema = Schema,
  Status extends Schema | undefined = Schema | undefined,
  Config extends Schema | undefined = Schema | undefined,
  Read extends ReadEntry = string,
  Create extends CreateEntry = string,
  Holder extends CreateEntry = string,
> extends KindSettings<Read, Create, Holder> {
  /**
   * The schema of what a tenant writes. The API server validates each instance with it, and fills in its defaults.
   *
   * @example spec: z.object({ image: z.string(), replicas: z.int().min(1).default(2) })
   */
  readonly spec: Spec;
  /**
   * The schema of an instance's name. It is checked only when the instance is created.
   *
   * @example name: z.string().regex(/^[a-z][-a-z0-9]*$/).max(40)
   */
  readonly name?: Schema;
  /**
   * The former names of the spec's fields, the oldest first. Manifests may still use them; `render` gets the present ones.
   *
   * @example renamed: { replicaCount: "replicas", diskSize: "storage.size", "ports[*].num": "ports[*].number" }
   */
  readonly renamed?: Readonly<Record<string, NoInfer<FieldPath<TypeOf<Spec, "output">>>>>;
  /** The fields that `render` returns. */
  readonly status?: Status;
  /** What differs between clusters, such as a domain. */
  readonly config?: Config;
  /** Adds an instance's children to `chart` and returns its status. It is synchronous and runs in a sandbox. */
  render(
    chart: Chart,
    context: RenderContext<TypeOf<Spec, "output">, TypeOf<Config, "output">> & ClusterContext,
  ): NoInfer<ResultFor<Status>>;
}

// biome-ignore lint/suspicious/noConfusingVoidType: a kind without a status returns nothing
type ResultFor<Status> = Status extends undefined ? void : TypeOf<Status, "input">;

/**
 * Declares a kind. Make the result the module's default export.
 *
 * @example
 * export default defineKind({
 *   apiVersion: "acme.example/v1",
 *   kind: "Greeting",
 *   spec: z.object({ text: z.string().default("Hello") }),
 *   creates: [ConfigMap],
 *   render(chart, { name, spec }) {
 *     new ConfigMap(chart, "text", { metadata: { name }, data: spec });
 *   },
 * });
 */
export function defineKind<
  Spec extends Schema,
  Status extends Schema | undefined = undefined,
  Config extends Schema | undefined = undefined,
  Read extends ReadEntry = string,
  Create extends CreateEntry = string,
  Holder extends CreateEntry = string,
  Result = never,
  Fitting extends ResultFor<Status> = never,
  Use extends string = "call",
>(
  kind: UnlessMistaken<Kind<Spec, Status, Config, Read, Create, Holder>, Result, Fitting, Use>,
): Kind<Spec, Status, Config, Read, Create, Holder> & Delegable<Spec, Status, Config> {
  return kind as Kind<Spec, Status, Config, Read, Create, Holder>; // a call with a mistake does not compile
}

/** A second signature of `render`, for a kind that calls another's and has only a {@link RenderContext} to pass on. */
interface Delegable<Spec extends Schema, Status extends Schema | undefined, Config extends Schema | undefined> {
  render(
    chart: Chart,
    context: RenderContext<TypeOf<Spec, "output">, TypeOf<Config, "output">>,
  ): ReturnType<Kind<Spec, Status, Config>["render"]>;
}
