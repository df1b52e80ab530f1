/** What a kind says beside its schemas and `render`. Editors show these comments, and `settings.ts` checks the values. */
import type { FixedRead, RolloutSettings } from "../definition/kind-definition.ts";

interface PolicyRule {
  /** The API groups of the resources. That of Pods and Services is `""`. */
  readonly apiGroups: readonly string[];
  /** The plurals of the resources: `["clusterroles"]`. */
  readonly resources: readonly string[];
  /** What the kind may do with them: `["bind"]`. */
  readonly verbs: readonly string[];
  /** The names of the only objects that the rule is about. @default all objects */
  readonly resourceNames?: readonly string[];
}

/** CEL expressions over a child, as in `slipway apply --readiness`. */
interface ReadinessExpressions {
  /** The group and version of the children that the rule judges. */
  readonly apiVersion: string;
  /** The kind of those children. */
  readonly kind: string;
  /** True once the child is ready: `status.phase == "Running"`. */
  readonly current: string;
  /** True while the child is still on its way, whatever the other two say. */
  readonly inProgress?: string;
  /** True if the child has failed. */
  readonly failed?: string;
}

/** A class, or a name as kubectl takes it. Any class compiles, because the build can say what to write for one that has no plural. */
type Resource = string | (abstract new (...args: never) => object);

/** Lets a namespaced kind read or create the objects of a cluster-scoped resource. */
type ClusterEntry = {
  /** The class or the name of a cluster-scoped resource. */
  readonly resource: Resource;
  /** Lets the instances reach these objects, which are outside their namespaces. */
  readonly scope: "Cluster";
};

type NamespaceEntry = {
  /** The class or the name of a namespaced resource. */
  readonly resource: Resource;
  /** The namespace in which every instance may read these objects. */
  readonly namespace: string;
};

export type ReadEntry = Resource | NamespaceEntry | ClusterEntry;
export type CreateEntry = Resource | ClusterEntry;

export interface KindSettings<
  Read extends ReadEntry = string | FixedRead,
  Create extends CreateEntry = string,
  Holder extends CreateEntry = string,
> {
  /** Your own API group and a version: `acme.example/v1`. */
  readonly apiVersion: string;
  /** Earlier versions that stay served, with the same schema and a warning: `["v1alpha1"]`. */
  readonly formerVersions?: readonly string[];
  /** The name that tenants write as `kind`: `WebApp`. */
  readonly kind: string;
  /** Other names for kubectl: `["wa"]`. */
  readonly shortNames?: readonly string[];
  /** The groups of resources that include this one, as in `kubectl get all`. */
  readonly categories?: readonly string[];
  /** The fields that `kubectl scale` and autoscalers use, as in a CRD. `render` returns those of the status. */
  readonly scale?: {
    /** The integer that says how many are wanted: `.spec.replicas`. */
    readonly specReplicasPath: string;
    /** The integer that says how many there are: `.status.replicas`. */
    readonly statusReplicasPath: string;
    /** A text such as `app=shop` that selects the pods. A HorizontalPodAutoscaler needs it. */
    readonly labelSelectorPath?: string;
  };
  /** The name of the resource, such as `webapps`. @default - the kind in lower case, with an English plural ending */
  readonly plural?: string;
  /** Whether each instance belongs to a namespace. @default "Namespaced" */
  readonly scope?: "Namespaced" | "Cluster";
  /**
   * The resources of the children: classes of `slipway import`, or names such as `"deployments.apps"`. A namespaced kind marks those
   * that are cluster-scoped. The class of a workload also lets the kind create pods, for dry runs, and `StatefulSet` lets it delete broken ones.
   *
   * @example creates: [Deployment, { resource: Namespace, scope: "Cluster" }]
   */
  readonly creates: readonly Create[];
  /**
   * The resources that `lookup` and `list` may read. An entry with a namespace lets every instance read there.
   *
   * @example reads: [Secret, { resource: ConfigMap, namespace: "platform" }]
   */
  readonly reads?: readonly Read[];
  /**
   * The resources among `creates` whose objects hold data, so that no revision deletes them. Owners of claims,
   * StatefulSets with claim templates, and cloud resources of ACK, Crossplane and Config Connector need no entry.
   *
   * @example holdsData: [KafkaTopic]
   */
  readonly holdsData?: readonly (Holder extends string ? string : Holder)[];
  /** A boolean field, such as `spec.deletionProtection`. While it is true, the API server refuses to delete the instance. */
  readonly protectedBy?: string;
  /** Further rights of the kind, such as `bind` on a ClusterRole. */
  readonly rules?: readonly PolicyRule[];
  /** Columns of `kubectl get`, beside Ready and Age: `{ Address: ".status.address" }`. */
  readonly columns?: Readonly<Record<string, string>>;
  /** CEL rules that say when children of a kind are ready, in place of the built-in rules. */
  readonly readiness?: readonly ReadinessExpressions[];
  /** How new code reaches the instances: its waves, stages and deadlines, and what happens after a failure. */
  readonly rollout?: Pick<
    RolloutSettings,
    "maxWave" | "hold" | "pruneLimit" | "minReadySeconds" | "progressDeadlineSeconds" | "returnOnFailure" | "stages"
  >;
  /** How the dashboard offers the kind. */
  readonly catalog?: {
    /** What a tenant gets, in a sentence. */
    readonly description?: string;
    /** The heading under which the kind is listed. @default its API group */
    readonly category?: string;
    /** An SVG image, as text or in base64. @default the kind's initials */
    readonly icon?: string;
  };
  /** The construct ids of the child Secrets that an instance's users may see. */
  readonly credentials?: readonly string[];
  /** Whether the kind joins the roles `admin`, `edit` and `view`. @default true */
  readonly tenantRoles?: boolean;
}
