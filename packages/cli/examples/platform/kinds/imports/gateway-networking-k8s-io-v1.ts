// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";

export class HTTPRoute extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "gateway.networking.k8s.io", version: "v1", plural: "httproutes" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: HTTPRouteProps & { readonly metadata: ApiObjectMetadata; readonly status?: {
    readonly parents?: readonly ({
      readonly parentRef: {
        readonly group?: string;
        readonly kind?: string;
        readonly name: string;
        readonly namespace?: string;
        readonly sectionName?: string;
        readonly port?: number;
      };
      readonly controllerName?: string;
      readonly conditions?: readonly ({
        readonly type?: string;
        readonly status?: string;
        readonly reason?: string;
        readonly message?: string;
        readonly lastTransitionTime?: string;
        readonly observedGeneration?: number;
      })[];
    })[];
  } };

  constructor(scope: Construct, id: string, props: HTTPRouteProps) {
    super(scope, id, { ...props, apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute" });
  }
}

export interface HTTPRouteProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: {
    readonly hostnames?: readonly (string)[];
    readonly parentRefs?: readonly ({
      readonly group?: string;
      readonly kind?: string;
      readonly name: string;
      readonly namespace?: string;
      readonly sectionName?: string;
      readonly port?: number;
    })[];
    readonly rules?: readonly ({ readonly [key: string]: unknown })[];
  };
}
