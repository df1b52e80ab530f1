// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";

export class Cluster extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "postgresql.cnpg.io", version: "v1", plural: "clusters" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ClusterProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    readonly phase?: string;
    readonly phaseReason?: string;
    readonly currentPrimary?: string;
    readonly pgDataImageInfo?: {
      readonly majorVersion?: number;
    };
    readonly instances?: number;
    readonly readyInstances?: number;
    readonly conditions?: readonly ({ readonly [key: string]: unknown })[];
  } };

  constructor(scope: Construct, id: string, props: ClusterProps) {
    super(scope, id, { ...props, apiVersion: "postgresql.cnpg.io/v1", kind: "Cluster" });
  }
}

export interface ClusterProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    readonly instances: number;
    readonly imageName?: string;
    readonly enablePDB?: boolean;
    readonly enableSuperuserAccess?: boolean;
    readonly primaryUpdateMethod?: string;
    readonly smartShutdownTimeout?: number;
    readonly bootstrap?: { readonly [key: string]: unknown };
    readonly externalClusters?: readonly ({ readonly [key: string]: unknown })[];
    readonly inheritedMetadata?: { readonly [key: string]: unknown };
    readonly plugins?: readonly ({ readonly [key: string]: unknown })[];
    readonly postgresql?: { readonly [key: string]: unknown };
    readonly primaryLease?: { readonly [key: string]: unknown };
    readonly probes?: { readonly [key: string]: unknown };
    readonly resources?: { readonly [key: string]: unknown };
    readonly storage?: { readonly [key: string]: unknown };
    readonly topologySpreadConstraints?: readonly ({ readonly [key: string]: unknown })[];
  };
}

export class Backup extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "postgresql.cnpg.io", version: "v1", plural: "backups" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: BackupProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    readonly phase?: string;
    readonly error?: string;
  } };

  constructor(scope: Construct, id: string, props: BackupProps) {
    super(scope, id, { ...props, apiVersion: "postgresql.cnpg.io/v1", kind: "Backup" });
  }
}

export interface BackupProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    readonly cluster: {
      readonly name: string;
    };
    readonly method?: string;
    readonly pluginConfiguration?: {
      readonly name: string;
    };
    readonly target?: string;
  };
}

export class ScheduledBackup extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "postgresql.cnpg.io", version: "v1", plural: "scheduledbackups" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ScheduledBackupProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    readonly lastCheckTime?: string;
  } };

  constructor(scope: Construct, id: string, props: ScheduledBackupProps) {
    super(scope, id, { ...props, apiVersion: "postgresql.cnpg.io/v1", kind: "ScheduledBackup" });
  }
}

export interface ScheduledBackupProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    readonly cluster: {
      readonly name: string;
    };
    readonly method?: string;
    readonly pluginConfiguration?: {
      readonly name: string;
    };
    readonly target?: string;
    readonly schedule: string;
    readonly immediate?: boolean;
    readonly backupOwnerReference?: string;
  };
}
