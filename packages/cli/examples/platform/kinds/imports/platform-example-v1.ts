// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";

/** One memcached server. It has no password, and a restart empties it. */
export class Cache extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "platform.example", version: "v1", plural: "caches" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: CacheProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    /** What the last change of revision has done to this instance. */
    readonly revisionChange?: {
      readonly state?: string;
      readonly stable?: string;
      readonly rollout?: string;
      readonly replicasPath?: string;
      readonly specHash?: string;
      readonly move?: { readonly [key: string]: unknown };
      readonly tree?: { readonly [key: string]: unknown };
    };
    readonly address?: string;
    readonly observedGeneration?: number;
    readonly conditions?: readonly ({
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string;
      readonly observedGeneration?: number;
    })[];
    /** The revision of the kind's code that this instance runs. */
    readonly revision?: string;
    /** The objects that were made for this instance, in the order of applying. */
    readonly children?: readonly ({ readonly [key: string]: unknown })[];
    /** The generation and revision from which the children were last made. */
    readonly reconciled?: {
      readonly generation?: number;
      readonly revision?: string;
      readonly otherInput?: string;
      readonly hooks?: string;
      readonly charts?: string;
      readonly findings?: { readonly [key: string]: unknown };
      readonly actions?: { readonly [key: string]: unknown };
      readonly failingPod?: { readonly [key: string]: unknown };
    };
  } };

  constructor(scope: Construct, id: string, props: CacheProps = {}) {
    super(scope, id, { ...props, apiVersion: "platform.example/v1", kind: "Cache" });
  }
}

export interface CacheProps {
  readonly metadata?: ApiObjectMetadata;
  /** @default {} */
  readonly spec?: {
    /**
     * The memory that items may fill.
     * @default 64
     */
    readonly megabytes?: number;
  };
}

/** One PostgreSQL server with scheduled dumps. It is not replicated. */
export class Database extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "platform.example", version: "v1", plural: "databases" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: DatabaseProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    /** What the last change of revision has done to this instance. */
    readonly revisionChange?: {
      readonly state?: string;
      readonly stable?: string;
      readonly rollout?: string;
      readonly replicasPath?: string;
      readonly specHash?: string;
      readonly move?: { readonly [key: string]: unknown };
      readonly tree?: { readonly [key: string]: unknown };
    };
    readonly host?: string;
    readonly secret?: string;
    readonly dumps?: string;
    readonly lastDump?: string;
    readonly observedGeneration?: number;
    readonly conditions?: readonly ({
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string;
      readonly observedGeneration?: number;
    })[];
    /** The revision of the kind's code that this instance runs. */
    readonly revision?: string;
    /** The objects that were made for this instance, in the order of applying. */
    readonly children?: readonly ({ readonly [key: string]: unknown })[];
    /** The generation and revision from which the children were last made. */
    readonly reconciled?: {
      readonly generation?: number;
      readonly revision?: string;
      readonly otherInput?: string;
      readonly hooks?: string;
      readonly charts?: string;
      readonly findings?: { readonly [key: string]: unknown };
      readonly actions?: { readonly [key: string]: unknown };
      readonly failingPod?: { readonly [key: string]: unknown };
    };
  } };

  constructor(scope: Construct, id: string, props: DatabaseProps) {
    super(scope, id, { ...props, apiVersion: "platform.example/v1", kind: "Database" });
  }
}

export interface DatabaseProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    /**
     * The major version of PostgreSQL.
     * @default "17"
     */
    readonly version?: "16" | "17";
    /**
     * The size of the volume. It can only grow.
     * @default 1
     */
    readonly gigabytes?: number;
    /**
     * Raise it to get a new password. The server restarts.
     * @default 1
     */
    readonly passwordVersion?: number;
    /** @default {} */
    readonly dumps?: {
      /**
       * When a dump is made, as a cron expression in UTC.
       * @default "0 3 * * *"
       */
      readonly schedule?: string;
      /**
       * How many scheduled dumps are kept, and how many requested ones, if their volume has room.
       * @default 7
       */
      readonly keep?: number;
      /** The size of the volume for dumps. By default, it is that of the data. */
      readonly gigabytes?: number;
    };
    /** Fills a new instance from a dump. */
    readonly restore?: {
      /** The claim in this namespace that holds the dump, such as shop-db-dumps. */
      readonly claim: string;
      /** The dump. By default, it is the newest. */
      readonly file?: string;
    };
  };
}

/** A stateless web server behind a Service. It keeps no files. */
export class WebApp extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "platform.example", version: "v1", plural: "webapps" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: WebAppProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    /** What the last change of revision has done to this instance. */
    readonly revisionChange?: {
      readonly state?: string;
      readonly stable?: string;
      readonly rollout?: string;
      readonly replicasPath?: string;
      readonly specHash?: string;
      readonly move?: { readonly [key: string]: unknown };
      readonly tree?: { readonly [key: string]: unknown };
    };
    readonly url?: string;
    readonly observedGeneration?: number;
    readonly conditions?: readonly ({
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string;
      readonly observedGeneration?: number;
    })[];
    /** The revision of the kind's code that this instance runs. */
    readonly revision?: string;
    /** The objects that were made for this instance, in the order of applying. */
    readonly children?: readonly ({ readonly [key: string]: unknown })[];
    /** The generation and revision from which the children were last made. */
    readonly reconciled?: {
      readonly generation?: number;
      readonly revision?: string;
      readonly otherInput?: string;
      readonly hooks?: string;
      readonly charts?: string;
      readonly findings?: { readonly [key: string]: unknown };
      readonly actions?: { readonly [key: string]: unknown };
      readonly failingPod?: { readonly [key: string]: unknown };
    };
  } };

  constructor(scope: Construct, id: string, props: WebAppProps) {
    super(scope, id, { ...props, apiVersion: "platform.example/v1", kind: "WebApp" });
  }
}

export interface WebAppProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    /** The container image to run. */
    readonly image: string;
    /**
     * The number of pods. With autoscaling, it is the minimum.
     * @default 2
     */
    readonly replicas?: number;
    /**
     * The port on which the container listens.
     * @default 8080
     */
    readonly port?: number;
    /** A path that answers once a pod can serve. By default, an open port counts. */
    readonly readinessPath?: string;
    /** A path that is requested when the platform changes. Choose one that uses the database. By default, it is readinessPath or /. */
    readonly verifyPath?: string;
    /** Environment variables, as in a pod. */
    readonly env?: readonly ({
      /** Name of the environment variable. May consist of any printable ASCII characters except '='. */
      readonly name: string;
      /** Variable references $(VAR_NAME) are expanded using the previously defined environment variables in the container and any service environment variables. If a variable cannot be resolved, the reference in the input string will be unchanged. Double $$ are reduced to a single $, which allows for escaping the $(VAR_NAME) syntax: i.e. "$$(VAR_NAME)" will produce the string literal "$(VAR_NAME)". Escaped references will never be expanded, regardless of whether the variable exists or not. Defaults to "". */
      readonly value?: string;
      /** Source for the environment variable's value. Cannot be used if value is not empty. */
      readonly valueFrom?: {
        readonly fieldRef?: {
          readonly apiVersion?: string;
          readonly fieldPath: string;
        };
        readonly resourceFieldRef?: {
          readonly containerName?: string;
          readonly resource: string;
          readonly divisor?: number | string;
        };
        readonly configMapKeyRef?: {
          readonly name?: string;
          readonly key: string;
          readonly optional?: boolean;
        };
        readonly secretKeyRef?: {
          readonly name?: string;
          readonly key: string;
          readonly optional?: boolean;
        };
        readonly fileKeyRef?: {
          readonly volumeName: string;
          readonly path: string;
          readonly key: string;
          readonly optional?: boolean;
        };
      };
    })[];
    /** A Secret whose keys become environment variables. */
    readonly envFrom?: string;
    /** As in a pod. By default, it requests 50m of CPU and 64Mi of memory. */
    readonly resources?: {
      /** Limits describes the maximum amount of compute resources allowed. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/ */
      readonly limits?: { readonly [key: string]: number | string };
      /** Requests describes the minimum amount of compute resources required. If Requests is omitted for a container, it defaults to Limits if that is explicitly specified, otherwise to an implementation-defined value. Requests cannot exceed Limits. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/ */
      readonly requests?: { readonly [key: string]: number | string };
      /**
       * Claims lists the names of resources, defined in spec.resourceClaims, that are used by this container.
       *
       * This field depends on the DynamicResourceAllocation feature gate.
       *
       * This field is immutable. It can only be set for containers.
       */
      readonly claims?: readonly ({
        readonly name: string;
        readonly request?: string;
      })[];
    };
    /**
     * Meets Pod Security's level restricted. The image must not need root.
     * @default false
     */
    readonly restricted?: boolean;
    /** With restricted, the user id for an image that names no numeric user. */
    readonly runAsUser?: number;
    /** A public host name, which an Ingress leads to the pods. It must be free in the cluster. */
    readonly host?: string;
    /** Turns autoscaling on, which aims at 80% of the requested CPU. */
    readonly maxReplicas?: number;
    /** A command in the image that checks each release, whose address is in URL. */
    readonly smokeTest?: readonly (string)[];
  };
}

/** A WebApp with a Database or a DatabaseCluster, which is migrated before each release. */
export class Site extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "platform.example", version: "v1", plural: "sites" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: SiteProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    /** What the last change of revision has done to this instance. */
    readonly revisionChange?: {
      readonly state?: string;
      readonly stable?: string;
      readonly rollout?: string;
      readonly replicasPath?: string;
      readonly specHash?: string;
      readonly move?: { readonly [key: string]: unknown };
      readonly tree?: { readonly [key: string]: unknown };
    };
    readonly url?: string;
    readonly migration?: string;
    readonly archive?: string;
    readonly restorableFrom?: string;
    readonly restorableUntil?: string;
    readonly observedGeneration?: number;
    readonly conditions?: readonly ({
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string;
      readonly observedGeneration?: number;
    })[];
    /** The revision of the kind's code that this instance runs. */
    readonly revision?: string;
    /** The objects that were made for this instance, in the order of applying. */
    readonly children?: readonly ({ readonly [key: string]: unknown })[];
    /** The generation and revision from which the children were last made. */
    readonly reconciled?: {
      readonly generation?: number;
      readonly revision?: string;
      readonly otherInput?: string;
      readonly hooks?: string;
      readonly charts?: string;
      readonly findings?: { readonly [key: string]: unknown };
      readonly actions?: { readonly [key: string]: unknown };
      readonly failingPod?: { readonly [key: string]: unknown };
    };
  } };

  constructor(scope: Construct, id: string, props: SiteProps) {
    super(scope, id, { ...props, apiVersion: "platform.example/v1", kind: "Site" });
  }
}

export interface SiteProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    /** The container image. It finds its database in DATABASE_URL. */
    readonly image: string;
    /** The command in the image that migrates the database, with one item for each word. It must be safe to repeat. */
    readonly migrate: readonly (string)[];
    /**
     * The number of pods. With autoscaling, it is the minimum.
     * @default 2
     */
    readonly replicas?: number;
    /**
     * The port on which the container listens.
     * @default 8080
     */
    readonly port?: number;
    /** A path that answers once a pod can serve. By default, an open port counts. */
    readonly readinessPath?: string;
    /** A path that is requested when the platform changes. Choose one that uses the database. By default, it is readinessPath or /. */
    readonly verifyPath?: string;
    /** Environment variables, as in a pod. */
    readonly env?: readonly ({
      /** Name of the environment variable. May consist of any printable ASCII characters except '='. */
      readonly name: string;
      /** Variable references $(VAR_NAME) are expanded using the previously defined environment variables in the container and any service environment variables. If a variable cannot be resolved, the reference in the input string will be unchanged. Double $$ are reduced to a single $, which allows for escaping the $(VAR_NAME) syntax: i.e. "$$(VAR_NAME)" will produce the string literal "$(VAR_NAME)". Escaped references will never be expanded, regardless of whether the variable exists or not. Defaults to "". */
      readonly value?: string;
      /** Source for the environment variable's value. Cannot be used if value is not empty. */
      readonly valueFrom?: {
        readonly fieldRef?: {
          readonly apiVersion?: string;
          readonly fieldPath: string;
        };
        readonly resourceFieldRef?: {
          readonly containerName?: string;
          readonly resource: string;
          readonly divisor?: number | string;
        };
        readonly configMapKeyRef?: {
          readonly name?: string;
          readonly key: string;
          readonly optional?: boolean;
        };
        readonly secretKeyRef?: {
          readonly name?: string;
          readonly key: string;
          readonly optional?: boolean;
        };
        readonly fileKeyRef?: {
          readonly volumeName: string;
          readonly path: string;
          readonly key: string;
          readonly optional?: boolean;
        };
      };
    })[];
    /** As in a pod. By default, it requests 50m of CPU and 64Mi of memory. */
    readonly resources?: {
      /** Limits describes the maximum amount of compute resources allowed. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/ */
      readonly limits?: { readonly [key: string]: number | string };
      /** Requests describes the minimum amount of compute resources required. If Requests is omitted for a container, it defaults to Limits if that is explicitly specified, otherwise to an implementation-defined value. Requests cannot exceed Limits. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/ */
      readonly requests?: { readonly [key: string]: number | string };
      /**
       * Claims lists the names of resources, defined in spec.resourceClaims, that are used by this container.
       *
       * This field depends on the DynamicResourceAllocation feature gate.
       *
       * This field is immutable. It can only be set for containers.
       */
      readonly claims?: readonly ({
        readonly name: string;
        readonly request?: string;
      })[];
    };
    /**
     * Meets Pod Security's level restricted. The image must not need root.
     * @default false
     */
    readonly restricted?: boolean;
    /** With restricted, the user id for an image that names no numeric user. */
    readonly runAsUser?: number;
    /** A public host name, which an Ingress leads to the pods. It must be free in the cluster. */
    readonly host?: string;
    /** Turns autoscaling on, which aims at 80% of the requested CPU. */
    readonly maxReplicas?: number;
    /** A command in the image that checks each release, whose address is in URL. */
    readonly smokeTest?: readonly (string)[];
    /** @default {} */
    readonly database?: {
      /**
       * The major version of PostgreSQL.
       * @default "17"
       */
      readonly version?: "16" | "17";
      /**
       * The size of the volume. It can only grow.
       * @default 1
       */
      readonly gigabytes?: number;
      /**
       * Raise it to get a new password. The server restarts.
       * @default 1
       */
      readonly passwordVersion?: number;
      /** @default {} */
      readonly dumps?: {
        /**
         * When a dump is made, as a cron expression in UTC.
         * @default "0 3 * * *"
         */
        readonly schedule?: string;
        /**
         * How many scheduled dumps are kept, and how many requested ones, if their volume has room.
         * @default 7
         */
        readonly keep?: number;
        /** The size of the volume for dumps. By default, it is that of the data. */
        readonly gigabytes?: number;
      };
      /** Fills a new instance from a dump. */
      readonly restore?: {
        /** The claim in this namespace that holds the dump, such as shop-db-dumps. */
        readonly claim: string;
        /** The dump. By default, it is the newest. */
        readonly file?: string;
      };
    };
    /** Uses a DatabaseCluster in place of the Database. */
    readonly databaseCluster?: {
      /**
       * The CPU and memory of each server.
       * @default "small"
       */
      readonly size?: "small" | "medium" | "large";
      /**
       * With three or more, a failover loses no acknowledged row.
       * @default 3
       */
      readonly servers?: number;
      /**
       * The size of each server's disk. It can only grow.
       * @default 5
       */
      readonly gigabytes?: number;
      /**
       * The major version of PostgreSQL. Raising it stops all servers for the upgrade.
       * @default "17"
       */
      readonly version?: "16" | "17";
      /** @default {} */
      readonly parameters?: {
        /**
         * max_connections. A change restarts the servers.
         * @default 100
         */
        readonly maxConnections?: number;
        /**
         * work_mem, the memory of one sort or hash.
         * @default 4
         */
        readonly workMemMegabytes?: number;
        /** Statements that take longer are logged. */
        readonly slowQueryMilliseconds?: number;
      };
      /**
       * Raise it to get a new password.
       * @default 1
       */
      readonly passwordVersion?: number;
      /**
       * While it is true, a deletion is refused.
       * @default true
       */
      readonly deletionProtection?: boolean;
      /** Fills a new instance from the backups of another, which may be gone. */
      readonly restore?: {
        /** The status.archive of the source, which is also its folder in the object store. */
        readonly archive: string;
        /** A time between the source's restorableFrom and restorableUntil. By default, all is restored. */
        readonly time?: string;
        /** The namespace of the source, if that was another. */
        readonly sourceNamespace?: string;
        /** A Secret in this namespace with the key of that other namespace. */
        readonly keySecret?: string;
      };
      /** Fills a new instance from this Database, and closes that to clients. */
      readonly moveFrom?: string;
    };
    /** Adds a Cache, whose address the image finds in CACHE_ADDRESS. */
    readonly cache?: {
      /**
       * The memory that items may fill.
       * @default 64
       */
      readonly megabytes?: number;
    };
  };
}

/** Replicated PostgreSQL with failover and continuous backups. */
export class DatabaseCluster extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "platform.example", version: "v1", plural: "databaseclusters" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: DatabaseClusterProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    /** What the last change of revision has done to this instance. */
    readonly revisionChange?: {
      readonly state?: string;
      readonly stable?: string;
      readonly rollout?: string;
      readonly replicasPath?: string;
      readonly specHash?: string;
      readonly move?: { readonly [key: string]: unknown };
      readonly tree?: { readonly [key: string]: unknown };
    };
    readonly host?: string;
    readonly secret?: string;
    readonly archive?: string;
    readonly restorableFrom?: string;
    readonly restorableUntil?: string;
    readonly observedGeneration?: number;
    readonly conditions?: readonly ({
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly message?: string;
      readonly lastTransitionTime?: string;
      readonly observedGeneration?: number;
    })[];
    /** The revision of the kind's code that this instance runs. */
    readonly revision?: string;
    /** The objects that were made for this instance, in the order of applying. */
    readonly children?: readonly ({ readonly [key: string]: unknown })[];
    /** The generation and revision from which the children were last made. */
    readonly reconciled?: {
      readonly generation?: number;
      readonly revision?: string;
      readonly otherInput?: string;
      readonly hooks?: string;
      readonly charts?: string;
      readonly findings?: { readonly [key: string]: unknown };
      readonly actions?: { readonly [key: string]: unknown };
      readonly failingPod?: { readonly [key: string]: unknown };
    };
  } };

  constructor(scope: Construct, id: string, props: DatabaseClusterProps) {
    super(scope, id, { ...props, apiVersion: "platform.example/v1", kind: "DatabaseCluster" });
  }
}

export interface DatabaseClusterProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    /**
     * The CPU and memory of each server.
     * @default "small"
     */
    readonly size?: "small" | "medium" | "large";
    /**
     * With three or more, a failover loses no acknowledged row.
     * @default 3
     */
    readonly servers?: number;
    /**
     * The size of each server's disk. It can only grow.
     * @default 5
     */
    readonly gigabytes?: number;
    /**
     * The major version of PostgreSQL. Raising it stops all servers for the upgrade.
     * @default "17"
     */
    readonly version?: "16" | "17";
    /** @default {} */
    readonly parameters?: {
      /**
       * max_connections. A change restarts the servers.
       * @default 100
       */
      readonly maxConnections?: number;
      /**
       * work_mem, the memory of one sort or hash.
       * @default 4
       */
      readonly workMemMegabytes?: number;
      /** Statements that take longer are logged. */
      readonly slowQueryMilliseconds?: number;
    };
    /**
     * Raise it to get a new password.
     * @default 1
     */
    readonly passwordVersion?: number;
    /**
     * While it is true, a deletion is refused.
     * @default true
     */
    readonly deletionProtection?: boolean;
    /** Fills a new instance from the backups of another, which may be gone. */
    readonly restore?: {
      /** The status.archive of the source, which is also its folder in the object store. */
      readonly archive: string;
      /** A time between the source's restorableFrom and restorableUntil. By default, all is restored. */
      readonly time?: string;
      /** The namespace of the source, if that was another. */
      readonly sourceNamespace?: string;
      /** A Secret in this namespace with the key of that other namespace. */
      readonly keySecret?: string;
    };
    /** Fills a new instance from this Database, and closes that to clients. */
    readonly moveFrom?: string;
  };
}
