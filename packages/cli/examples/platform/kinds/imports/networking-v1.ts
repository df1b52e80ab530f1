// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";
import type * as core_v1 from "./core-v1.js";
import type * as meta_v1 from "./meta-v1.js";

export class ServiceCIDR extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "networking.k8s.io", version: "v1", plural: "servicecidrs" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ServiceCIDRProps & { readonly metadata: ApiObjectMetadata; readonly status?: ServiceCIDRStatus };

  constructor(scope: Construct, id: string, props: ServiceCIDRProps = {}) {
    super(scope, id, { ...props, apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR" });
  }
}

export class NetworkPolicy extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "networking.k8s.io", version: "v1", plural: "networkpolicies" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: NetworkPolicyProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: NetworkPolicyProps = {}) {
    super(scope, id, { ...props, apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" });
  }
}

export class IPAddress extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "networking.k8s.io", version: "v1", plural: "ipaddresses" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: IPAddressProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: IPAddressProps) {
    super(scope, id, { ...props, apiVersion: "networking.k8s.io/v1", kind: "IPAddress" });
  }
}

export class Ingress extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "networking.k8s.io", version: "v1", plural: "ingresses" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: IngressProps & { readonly metadata: ApiObjectMetadata; readonly status?: IngressStatus };

  constructor(scope: Construct, id: string, props: IngressProps = {}) {
    super(scope, id, { ...props, apiVersion: "networking.k8s.io/v1", kind: "Ingress" });
  }
}

export class IngressClass extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "networking.k8s.io", version: "v1", plural: "ingressclasses" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: IngressClassProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: IngressClassProps = {}) {
    super(scope, id, { ...props, apiVersion: "networking.k8s.io/v1", kind: "IngressClass" });
  }
}

export interface ServiceCIDRProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: ServiceCIDRSpec;
}

export interface ServiceCIDRStatus {
  readonly conditions?: readonly (meta_v1.Condition)[];
}

export interface ServiceCIDRSpec {
  readonly cidrs?: readonly (string)[];
}

export interface NetworkPolicyProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: NetworkPolicySpec;
}

export interface NetworkPolicySpec {
  readonly podSelector?: meta_v1.LabelSelector;
  readonly ingress?: readonly (NetworkPolicyIngressRule)[];
  readonly egress?: readonly (NetworkPolicyEgressRule)[];
  readonly policyTypes?: readonly (string)[];
}

export interface NetworkPolicyEgressRule {
  readonly ports?: readonly (NetworkPolicyPort)[];
  readonly to?: readonly (NetworkPolicyPeer)[];
}

export interface NetworkPolicyPeer {
  readonly podSelector?: meta_v1.LabelSelector;
  readonly namespaceSelector?: meta_v1.LabelSelector;
  readonly ipBlock?: IPBlock;
}

export interface IPBlock {
  readonly cidr: string;
  readonly except?: readonly (string)[];
}

export interface NetworkPolicyPort {
  readonly protocol?: string;
  readonly port?: number | string;
  readonly endPort?: number;
}

export interface NetworkPolicyIngressRule {
  readonly ports?: readonly (NetworkPolicyPort)[];
  readonly from?: readonly (NetworkPolicyPeer)[];
}

export interface IPAddressProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: IPAddressSpec;
}

export interface IPAddressSpec {
  readonly parentRef: ParentReference;
}

export interface ParentReference {
  readonly group?: string;
  readonly resource: string;
  readonly namespace?: string;
  readonly name: string;
}

export interface IngressProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: IngressSpec;
}

export interface IngressStatus {
  readonly loadBalancer?: IngressLoadBalancerStatus;
}

export interface IngressLoadBalancerStatus {
  readonly ingress?: readonly (IngressLoadBalancerIngress)[];
}

export interface IngressLoadBalancerIngress {
  readonly ip?: string;
  readonly hostname?: string;
  readonly ports?: readonly (IngressPortStatus)[];
}

export interface IngressPortStatus {
  readonly port: number;
  readonly protocol: string;
  readonly error?: string;
}

export interface IngressSpec {
  readonly ingressClassName?: string;
  readonly defaultBackend?: IngressBackend;
  readonly tls?: readonly (IngressTLS)[];
  readonly rules?: readonly (IngressRule)[];
}

export interface IngressRule {
  readonly host?: string;
  readonly http?: HTTPIngressRuleValue;
}

export interface HTTPIngressRuleValue {
  readonly paths: readonly (HTTPIngressPath)[];
}

export interface HTTPIngressPath {
  readonly path?: string;
  readonly pathType: string;
  readonly backend: IngressBackend;
}

export interface IngressBackend {
  readonly service?: IngressServiceBackend;
  readonly resource?: core_v1.TypedLocalObjectReference;
}

export interface IngressServiceBackend {
  readonly name: string;
  readonly port?: ServiceBackendPort;
}

export interface ServiceBackendPort {
  readonly name?: string;
  readonly number?: number;
}

export interface IngressTLS {
  readonly hosts?: readonly (string)[];
  readonly secretName?: string;
}

export interface IngressClassProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: IngressClassSpec;
}

export interface IngressClassSpec {
  readonly controller?: string;
  readonly parameters?: IngressClassParametersReference;
}

export interface IngressClassParametersReference {
  readonly apiGroup?: string;
  readonly kind: string;
  readonly name: string;
  readonly scope?: string;
  readonly namespace?: string;
}
