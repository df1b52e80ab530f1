/** The second argument of `render`. */
import type { Chart } from "@slipway/core";
import type { KubernetesObject } from "@slipway/objects";

// biome-ignore lint/suspicious/noExplicitAny: without a type, every field is the author's to know
export type Untyped = Record<string, any>;

/** An object as the cluster has it. */
export type LiveObject = Pick<KubernetesObject, "apiVersion" | "kind" | "metadata"> & Untyped;

/** The type that `observed` returns for a child. The classes of `slipway import` declare it. */
export type Observed<Child> = "~observed" extends keyof Child ? NonNullable<Child["~observed"]> : LiveObject;

/** A class that `slipway import` has written for a kind of objects. */
export interface ImportedClass<Live = unknown> {
  readonly "~resource": { readonly group: string; readonly version: string; readonly plural: string };
  readonly prototype: { readonly "~observed"?: Live };
}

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
  /** The instance's name. */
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
  /** @deprecated Nobody can call this form. It lets a `lookup` of your own go on taking the resource for a string. */
  lookup<Live = LiveObject>(resource: Untyped[string], name: never, namespace: never): Live | undefined;
  /**
   * Reads an object of a resource in `reads`. A class gives the result its type. A namespaced kind may name only a namespace that is fixed there.
   *
   * @example const domain = lookup(ConfigMap, "settings")?.data?.domain;
   */
  lookup<Live = LiveObject>(resource: string | ImportedClass<Live>, name: string, namespace?: string): Live | undefined;
}

/** The fields of `render`'s context that need a later format than the first. */
export interface ClusterContext {
  /** The instance's `metadata.uid`, which is new whenever its name is ordered again or restored. Slipway always sets it. */
  readonly uid?: string;
  /** The instance's labels, without Slipway's own and those of Flux and Argo CD. When they change, `render` runs again. */
  readonly labels: Readonly<Record<string, string>>;
  /** The instance's annotations, without Slipway's own, kubectl's copy of the manifest, and the marks of Flux, Argo CD and Helm. */
  readonly annotations: Readonly<Record<string, string>>;
  /** @deprecated Nobody can call this form. It lets a `list` of your own go on taking the resource for a string. */
  list<Live = LiveObject>(resource: Untyped[string], options: never): Live[];
  /**
   * Reads the objects of a resource in `reads`, ordered by namespace and name. When they change, `render` runs again. It
   * is confined like `lookup`, and a cluster-scoped kind that names no namespace lists in all.
   *
   * @example
   * for (const { metadata } of list(Namespace, { selector: "team=shop" })) copyTo(metadata.name);
   */
  list<Live = LiveObject>(
    resource: string | ImportedClass<Live>,
    options?: {
      /** The labels that the objects must have. @default all objects */
      readonly selector?: Selector | undefined;
      /** Where to list. @default the instance's namespace, or the one that `reads` fixes */
      readonly namespace?: string | undefined;
    },
  ): Live[];
}
