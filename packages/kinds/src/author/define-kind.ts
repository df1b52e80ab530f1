import type { Chart } from "@slipway/core";
import type { KubernetesObject } from "@slipway/objects";
import type { FixedRead, RolloutSettings } from "../definition/kind-definition.ts";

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

// biome-ignore lint/suspicious/noExplicitAny: without a type, every field is the author's to know
export type Untyped = Record<string, any>;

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

/** An object as the cluster has it. */
export type LiveObject = Pick<KubernetesObject, "apiVersion" | "kind" | "metadata"> & Untyped;

/** The type that `observed` returns for a child. The classes of `slipway import` declare it. */
export type Observed<Child> = "~observed" extends keyof Child ? NonNullable<Child["~observed"]> : LiveObject;

/** A label selector in one of Kubernetes' forms: kubectl's text, a Service's labels, or a Deployment's LabelSelector. */
type Selector =
  | string
  | Readonly<Record<string, string>>
  | {
      readonly matchLabels?: Readonly<Record<string, string>> | undefined;
      readonly matchExpressions?:
        | readonly {
            readonly key: string;
            readonly operator: string;
            readonly values?: readonly string[] | undefined;
          }[]
        | undefined;
    };

/** The form of a value of `secret`. */
export interface SecretOptions {
  /** The characters of the value. @default "alphanumeric" */
  readonly format?: "alphanumeric" | "hex" | "base64" | undefined;
  /** The number of characters, from 8 to 1024. @default 32 letters and digits, or else what `bytes` gives */
  readonly length?: number | undefined;
  /** For `hex` and `base64`, in place of `length`: how many bytes the value encodes, from 8 to 1024. @default 32 */
  readonly bytes?: number | undefined;
}

/** What `render` knows about an instance, apart from what {@link ClusterContext} adds. */
export interface RenderContext<Spec = Untyped, Config = Untyped> {
  readonly name: string;
  /** The instance's namespace, or `""` for a cluster-scoped kind. */
  readonly namespace: string;
  /** The instance's spec, validated and with its defaults. */
  readonly spec: Spec;
  /** The values given with `--config`. */
  readonly config: Config;
  /**
   * A random value, generated once for each instance and key. The render fails if the value that the instance already has
   * does not fit the options.
   *
   * @example const cookieSecret = secret("cookie", { format: "hex", length: 64 });
   */
  secret(key: string, options: SecretOptions | undefined): string;
  /**
   * The value that the instance has for this key, which may be any text. If it has none, it gets 32 random letters and digits.
   *
   * @example const stringData = { password: secret("password") };
   */
  secret(key: string): string;
  /**
   * The child as it is in the cluster, or `undefined` until it exists. When it changes, `render` runs again.
   *
   * @example return { address: observed(service)?.spec?.clusterIP };
   */
  observed<Child extends Chart["node"]["root"]>(child: Child): Observed<Child> | undefined;
  /**
   * Reads an object of a resource in `reads`. A namespaced kind may name only a namespace that is fixed there.
   *
   * @example const domain = lookup("configmaps", "settings")?.data?.domain;
   */
  lookup<Live = LiveObject>(resource: string, name: string, namespace?: string): Live | undefined;
}

/** The fields of `render`'s context that need a later format than the first. */
export interface ClusterContext {
  /** The instance's `metadata.uid`, which is new whenever its name is ordered again or restored. Slipway always sets it. */
  readonly uid?: string;
  /** The instance's labels, without Slipway's own and those of Flux and Argo CD. When they change, `render` runs again. */
  readonly labels: Readonly<Record<string, string>>;
  /** The instance's annotations, without Slipway's own, kubectl's copy of the manifest, and the marks of Flux, Argo CD and Helm. */
  readonly annotations: Readonly<Record<string, string>>;
  /**
   * Reads the objects of a resource in `reads`, ordered by namespace and name. When they change, `render` runs again. It
   * is confined like `lookup`, and a cluster-scoped kind that names no namespace lists in all.
   *
   * @example
   * for (const { metadata } of list("namespaces", { selector: "team=shop" })) copyTo(metadata.name);
   */
  list<Live = LiveObject>(
    resource: string,
    options?: { readonly selector?: Selector | undefined; readonly namespace?: string | undefined },
  ): Live[];
}

interface PolicyRule {
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly verbs: readonly string[];
  readonly resourceNames?: readonly string[];
}

/** CEL expressions over a child, as in `slipway apply --readiness`. */
interface ReadinessExpressions {
  readonly apiVersion: string;
  readonly kind: string;
  readonly current: string;
  readonly inProgress?: string;
  readonly failed?: string;
}

/** Lets a namespaced kind read or create the objects of a cluster-scoped resource. */
type ClusterEntry = { readonly resource: string; readonly scope: "Cluster" };

type ReadEntry = string | FixedRead | ClusterEntry;
type CreateEntry = string | ClusterEntry;

export interface KindSettings<Read extends ReadEntry = string | FixedRead, Create extends CreateEntry = string> {
  /** Your own API group and a version: `acme.example/v1`. */
  readonly apiVersion: string;
  /** Earlier versions that stay served, with the same schema and a warning: `["v1alpha1"]`. */
  readonly formerVersions?: readonly string[];
  readonly kind: string;
  /** Other names for kubectl: `["wa"]`. */
  readonly shortNames?: readonly string[];
  /** The groups of resources that include this one, as in `kubectl get all`. */
  readonly categories?: readonly string[];
  /** The fields that `kubectl scale` and autoscalers use, as in a CRD. `render` returns those of the status. */
  readonly scale?: {
    readonly specReplicasPath: string;
    readonly statusReplicasPath: string;
    /** A text such as `app=shop` that selects the pods. A HorizontalPodAutoscaler needs it. */
    readonly labelSelectorPath?: string;
  };
  /** The name of the resource, such as `webapps`. @default - the kind in lower case, with an English plural ending */
  readonly plural?: string;
  /** Whether each instance belongs to a namespace. @default "Namespaced" */
  readonly scope?: "Namespaced" | "Cluster";
  /**
   * The resources of the children, as kubectl names them. A namespaced kind marks those that are cluster-scoped.
   *
   * @example creates: ["deployments.apps", { resource: "environments.acme.example", scope: "Cluster" }]
   */
  readonly creates: readonly Create[];
  /**
   * The resources that `lookup` and `list` may read. An entry with a namespace lets every instance read there.
   *
   * @example reads: ["secrets", { resource: "configmaps", namespace: "platform" }]
   */
  readonly reads?: readonly Read[];
  /**
   * The resources among `creates` whose objects hold data, so that no revision deletes them. Owners of claims,
   * StatefulSets with claim templates, and cloud resources of ACK, Crossplane and Config Connector need no entry.
   *
   * @example holdsData: ["kafkatopics.kafka.strimzi.io"]
   */
  readonly holdsData?: readonly string[];
  /** A boolean field, such as `spec.deletionProtection`. While it is true, the API server refuses to delete the instance. */
  readonly protectedBy?: string;
  /** Further rights of the kind, such as `bind` on a ClusterRole. */
  readonly rules?: readonly PolicyRule[];
  /** Columns of `kubectl get`, beside Ready and Age: `{ Address: ".status.address" }`. */
  readonly columns?: Readonly<Record<string, string>>;
  readonly readiness?: readonly ReadinessExpressions[];
  readonly rollout?: Pick<
    RolloutSettings,
    "maxWave" | "hold" | "pruneLimit" | "minReadySeconds" | "progressDeadlineSeconds" | "returnOnFailure" | "stages"
  >;
  readonly catalog?: { readonly description?: string; readonly category?: string; readonly icon?: string };
  /** The construct ids of the child Secrets that an instance's users may see. */
  readonly credentials?: readonly string[];
  /** Whether the kind joins the roles `admin`, `edit` and `view`. @default true */
  readonly tenantRoles?: boolean;
}

/** What {@link defineKind} takes and returns: a kind's names and settings, its schemas, and its `render` function. */
export interface Kind<
  Spec extends Schema = Schema,
  Status extends Schema | undefined = Schema | undefined,
  Config extends Schema | undefined = Schema | undefined,
  Read extends ReadEntry = string,
  Create extends CreateEntry = string,
> extends KindSettings<Read, Create> {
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
  ): NoInfer<Status extends undefined ? void : TypeOf<Status, "input">>;
}

/**
 * Declares a kind. Make the result the module's default export.
 *
 * @example
 * export default defineKind({
 *   apiVersion: "acme.example/v1",
 *   kind: "Greeting",
 *   spec: z.object({ text: z.string().default("Hello") }),
 *   creates: ["configmaps"],
 *   render(chart, { name, spec }) {
 *     new ApiObject(chart, "text", { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data: spec });
 *   },
 * });
 */
export function defineKind<
  Spec extends Schema,
  Status extends Schema | undefined = undefined,
  Config extends Schema | undefined = undefined,
  Read extends ReadEntry = string,
  Create extends CreateEntry = string,
>(
  kind: Kind<Spec, Status, Config, Read, Create>,
): Kind<Spec, Status, Config, Read, Create> & Delegable<Spec, Status, Config> {
  return kind;
}

/** A second signature of `render`, for a kind that calls another's and has only a {@link RenderContext} to pass on. */
interface Delegable<Spec extends Schema, Status extends Schema | undefined, Config extends Schema | undefined> {
  render(
    chart: Chart,
    context: RenderContext<TypeOf<Spec, "output">, TypeOf<Config, "output">>,
  ): ReturnType<Kind<Spec, Status, Config>["render"]>;
}
