import type { GroupVersionKind, JsonObject, KubernetesObject } from "@slipway/objects";
import type { Rename } from "../schema/served-schema.ts";

/** The group, version and kind of definitions. A CRD's group needs a dot, so it extends the prefix of Slipway's annotations. */
export const kindDefinitionKind: GroupVersionKind = {
  group: "kinds.slipway",
  version: "v1alpha1",
  kind: "KindDefinition",
};

/** The namespace of the controller, and of each kind's ServiceAccount and revisions. */
export const kindsNamespace = "slipway-kinds";

/** A kind module as the cluster stores it. It is cluster-scoped and named like its CRD: `webapps.acme.example`. */
export interface KindDefinition extends KubernetesObject {
  readonly spec: KindSpec;
}

export interface KindSpec extends KindCode {
  readonly format: number;
  readonly group: string;
  readonly version: string;
  /** The versions that are still served, with a warning. */
  readonly formerVersions?: readonly string[] | undefined;
  /** The former names of the spec's fields, the oldest first. */
  readonly renamed?: readonly Rename[] | undefined;
  readonly kind: string;
  readonly plural: string;
  readonly shortNames?: readonly string[] | undefined;
  readonly categories?: readonly string[] | undefined;
  /** The fields that `kubectl scale` uses, in the form of a CRD's `subresources.scale`. */
  readonly scale?: JsonObject | undefined;
  readonly scope: "Namespaced" | "Cluster";
  /** Structural schemas. `status` has only the author's fields; the controller adds its own. */
  readonly schema: {
    readonly spec: JsonObject;
    readonly status?: JsonObject | undefined;
    readonly name?: JsonObject | undefined;
  };
  /** The boolean field that protects an instance from deletion: `spec.deletionProtection`. */
  readonly protectedBy?: string | undefined;
  /** The kind's own columns, in the form of a CRD's `additionalPrinterColumns`. Ready and Age are added. */
  readonly columns?: readonly JsonObject[] | undefined;
  /** The resources of the children, as kubectl names them: `deployments.apps`, `services`. */
  readonly creates: readonly string[];
  /** The resources that `lookup` and `list` may read. */
  readonly reads?: readonly string[] | undefined;
  /** The resources that `lookup` and `list` may read in one namespace, whichever the instance is in. */
  readonly fixedReads?: readonly FixedRead[] | undefined;
  /** The cluster-scoped resources among `creates` that a namespaced kind may create. */
  readonly clusterCreates?: readonly string[] | undefined;
  /** The cluster-scoped resources among `reads` that a namespaced kind may read. */
  readonly clusterReads?: readonly string[] | undefined;
  /** The Helm charts in the bundle, each with its version: `redis-23.1.1`. */
  readonly charts?: readonly string[] | undefined;
  /** Whether the bundle calls `unique`. */
  readonly hasUniqueValues?: boolean | undefined;
  readonly rollout?: RolloutSettings | undefined;
  /** The description, category and icon that the dashboard shows. */
  readonly catalog?: JsonObject | undefined;
  /** The child Secrets that an instance's users may see. */
  readonly credentials?: readonly string[] | undefined;
}

export interface FixedRead extends JsonObject {
  readonly resource: string;
  readonly namespace: string;
}

/** What belongs to a revision, and so reaches instances in waves. */
export interface KindCode extends JsonObject {
  /** The bundled module: JavaScript, gzipped, in base64. */
  readonly bundle: string;
  /** The source map of the author's own files: JSON, gzipped, in base64. */
  readonly sourceMap?: string | undefined;
  /** The values of the module's `config` schema, validated and defaulted. */
  readonly config?: JsonObject | undefined;
  /** CEL readiness rules for children, each in the form of one entry of `slipway apply --readiness`. */
  readonly readiness?: readonly JsonObject[] | undefined;
  /** The resources among `creates` whose objects hold data. */
  readonly holdsData?: readonly string[] | undefined;
  /** Only in a stored revision that has charts: the cluster as it was when the revision was first accepted. */
  readonly capabilities?: Capabilities | undefined;
}

/** What a Helm chart sees of a cluster. */
export interface Capabilities extends JsonObject {
  readonly kubeVersion: string;
  /** The served APIs, in both of Helm's forms: `apps/v1` and `apps/v1/Deployment`. */
  readonly apiVersions: readonly string[];
}

export interface RolloutSettings extends JsonObject {
  /** The most instances that move at once. @default 50 */
  readonly maxWave?: number | undefined;
  /** Namespaces whose instances stay on their revision. @default none */
  readonly hold?: readonly string[] | undefined;
  /** The largest fraction of an instance's children that a new revision may prune. @default 0.5 */
  readonly pruneLimit?: number | undefined;
  /** How long a wave must stay ready before the next begins, or the rollout is complete. @default 0 */
  readonly minReadySeconds?: number | undefined;
  /** How long an instance may wait for its children before it stalls. @default 600 */
  readonly progressDeadlineSeconds?: number | undefined;
  /**
   * Whether an instance that a release breaks returns to the stable revisions by itself, with the instances that it nests. It stays
   * if a migration has run as a Job or a hook. Code that migrates as it starts cannot be seen.
   * @default false, unless a kind that nests this one has it
   */
  readonly returnOnFailure?: boolean | undefined;
  /** The order of the namespaces. Each belongs to the first stage that matches, and the rest come last. @default one stage */
  readonly stages?: readonly RolloutStage[] | undefined;
}

export interface RolloutStage extends JsonObject {
  /** A label selector, such as `tier=free`. @default all other namespaces, which only the last stage may take */
  readonly namespaceSelector?: string | undefined;
  /** How long the stage is watched before the next one begins. @default 0 */
  readonly waitSeconds?: number | undefined;
  /** Whether the stage begins only after `slipway kinds approve`. @default false */
  readonly approval?: boolean | undefined;
}

export function progressDeadlineSecondsOf(settings: RolloutSettings | undefined): number {
  return settings?.progressDeadlineSeconds ?? 600;
}

/** The user that a kind writes as. Its ServiceAccount has the name of the definition. */
export function kindUser(definitionName: string): string {
  return `system:serviceaccount:${kindsNamespace}:${definitionName}`;
}
