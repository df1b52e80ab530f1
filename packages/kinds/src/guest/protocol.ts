/**
 * How a bundle and the sandbox call each other: one global function each way, with JSON text in and out. Stored bundles
 * depend on this, so it may only grow. What an older controller would get wrong goes into `definition/format.ts`.
 */
import type { JsonObject, JsonValue, KubernetesObject, SourceLocation } from "@slipway/objects";

export const HOST_FUNCTION = "slipwayHost";
export const GUEST_FUNCTION = "slipwayGuest";

/** What a bundle may ask for. Bytes are strings in latin1. */
export interface HostCalls {
  hash(algorithm: string, bytes: string, key: string | null): string;
  hashText(algorithm: string, text: string, encoding: string): string;
  recode(text: string, from: string, to: string): string;
  url(href: string, base: string | null, change: readonly [string, string] | null): Record<string, string>;
  parseQuery(query: string): [string, string][];
  formatQuery(pairs: [string, string][]): string;
  /** Rewrites a stack trace to the author's files, in the format of V8. */
  stack(stack: string): string;
  log(text: string): void;
  secret(key: string): string;
  /**
   * `secret` with options. It is a call of its own, because an earlier controller would overlook the options, and store
   * a value that does not fit.
   */
  secretWithOptions(key: string, options: JsonValue): string;
  /**
   * Returns a live child.
   * @param version absent in earlier bundles, which get the version that the cluster prefers
   */
  observed(
    group: string,
    kind: string,
    namespace: string,
    name: string,
    version?: string,
  ): KubernetesObject | undefined;
  /** @param version that of a class. Without it, and in controllers up to 0.3, the server's preferred version is read. */
  lookup(resource: string, name: string, namespace: string | null, version?: string): KubernetesObject | undefined;
  /**
   * Returns the objects of a resource that match a selector.
   * @param selector in JSON, as the module has written it
   */
  list(resource: string, selector: string, namespace: string | null, version?: string): readonly KubernetesObject[];
  /** Returns a chart's objects if helm has rendered them. `digest` stands for the archive, which is large. */
  chart(digest: string, release: ChartRelease): readonly KubernetesObject[] | undefined;
  /** Ends this run of the render, so that helm can render the chart. */
  askChart(digest: string, release: ChartRelease, archive: string, label: string): never;
  /** Asks a question whose sort has no call of its own. */
  read(question: Question): readonly KubernetesObject[];
}

type Texts<Name extends string> = Readonly<Record<Name, string>>;

/** The Helm release as which a chart is rendered. `values` is JSON. */
export type ChartRelease = Texts<"releaseName" | "namespace" | "values"> & { readonly hasTests?: boolean | undefined };

/** One thing that a render has asked for. `children` stands for all of them, where it is unknown which were observed. */
export type Question =
  | { readonly sort: "labels" | "annotations" | "children" }
  | { readonly sort: "secret"; readonly key: string }
  /** `input` is a digest of the chart, the Helm release and the values. */
  | { readonly sort: "chart"; readonly input: string }
  | ({ readonly sort: "observed"; readonly version?: string | undefined } & Texts<
      "group" | "kind" | "namespace" | "name"
    >)
  | ({
      readonly sort: "lookup";
      readonly namespace?: string | undefined;
      readonly version?: string | undefined;
    } & Texts<"resource" | "name">)
  | ({ readonly sort: "list"; readonly namespace?: string | undefined; readonly version?: string | undefined } & Texts<
      "resource" | "name" | "selector"
    >);

/** A text that identifies a question. Each sort is asked in one place, so equal questions have their fields in the same order. */
export function keyOfQuestion(question: Question): string {
  return JSON.stringify(question);
}

/** The keyword of a JSON Schema that stands for one of Kubernetes' own types. */
export const KUBERNETES_TYPE = "x-slipway-kubernetes-type";

export type GuestRequest =
  | { readonly call: "describe" }
  | {
      readonly call: "render";
      readonly name: string;
      readonly namespace: string;
      readonly spec: JsonObject;
      readonly config: JsonObject;
      /** The instance's labels. Controllers that know only format 1 send neither these nor `annotations`. */
      readonly labels?: Readonly<Record<string, string>>;
      readonly annotations?: Readonly<Record<string, string>>;
      /** The instance's uid, which controllers before format 4 do not send. */
      readonly uid?: string;
      /** Whether the controller runs hooks. An earlier one would silently leave them out. */
      readonly runsHooks?: true;
    };

export interface Description {
  /** The kind's fields other than `render` and the schemas, not yet checked. */
  readonly settings: JsonObject;
  /** The resources in `creates` that the module gives as classes. @default none */
  readonly createdClasses?: readonly string[];
  /** The kind's schemas, as JSON Schema. */
  readonly schemas: {
    readonly spec?: JsonObject;
    readonly status?: JsonObject;
    readonly config?: JsonObject;
    readonly name?: JsonObject;
  };
  readonly problems: readonly string[];
}

export interface Rendering {
  readonly children: readonly {
    readonly value: JsonObject;
    readonly component: string;
    readonly transformer: string;
    readonly location?: SourceLocation | undefined;
    /** The child's marks of `unique`, each as `key=value`. */
    readonly unique?: readonly string[] | undefined;
    /** The children that this one depends on, as indexes into `children`. */
    readonly dependsOn?: readonly number[] | undefined;
  }[];
  readonly status: JsonObject;
  /** What `need` lacks. `children` is then incomplete, and `status` empty. */
  readonly needs?: string | undefined;
  /** The names in the returned status, also those whose value is `undefined`. */
  readonly statusFields?: readonly string[] | undefined;
  /** Where the `need` is, as `file:line:column`. */
  readonly needsAt?: string | undefined;
  readonly verdicts?: readonly Verdict[] | undefined;
  readonly selections?: readonly Selection[] | undefined;
  /** The fields of the context that the render has used. Earlier bundles cannot say, and are taken to have used all. */
  readonly used?: readonly string[] | undefined;
}

/** What a call of `annotate` or `keepClaim` has found. */
export interface Selection {
  readonly selector: string;
  /** The volume that a call of `keepClaim` has named. */
  readonly volume?: string;
  readonly needsTemplate?: boolean;
  /** How much has matched. With `workload`, the selector has matched and the volume has not. */
  readonly matches: "nothing" | "workload" | "all";
}

/** What a rule of `readyWhen` says about a child. */
export interface Verdict {
  readonly key: readonly [group: string, kind: string, namespace: string, name: string];
  /** The resourceVersion that the rule has seen. */
  readonly version?: string | undefined;
  /** Why the child is not ready. Absent if it is. */
  readonly waits?: string | undefined;
}

export interface Thrown {
  readonly name?: string | undefined;
  readonly message?: string | undefined;
  readonly stack?: string | undefined;
}

/** The name of an error with which a lookup is refused. It crosses the sandbox's boundary, which a class cannot. */
export const NOT_ALLOWED = "NotAllowedError";

export function notAllowed(message: string): Error {
  return Object.assign(new Error(message), { name: NOT_ALLOWED });
}
