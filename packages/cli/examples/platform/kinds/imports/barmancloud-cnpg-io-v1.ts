// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";

export class ObjectStore extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "barmancloud.cnpg.io", version: "v1", plural: "objectstores" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ObjectStoreProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    readonly serverRecoveryWindow?: { readonly [key: string]: {
      readonly firstRecoverabilityPoint?: string;
      readonly lastSuccessfulBackupTime?: string;
    } };
  } };

  constructor(scope: Construct, id: string, props: ObjectStoreProps) {
    super(scope, id, { ...props, apiVersion: "barmancloud.cnpg.io/v1", kind: "ObjectStore" });
  }
}

export interface ObjectStoreProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    readonly configuration: { readonly [key: string]: unknown };
    readonly instanceSidecarConfiguration?: { readonly [key: string]: unknown };
    readonly retentionPolicy?: string;
  };
}
