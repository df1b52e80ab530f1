// Written by slipway import. Do not edit.
import { ApiObject, type ApiObjectMetadata } from "slipway/core";
import type { Construct } from "constructs";
import type * as meta_v1 from "./meta-v1.js";

export class Service extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "services" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ServiceProps & { readonly metadata: ApiObjectMetadata; readonly status?: ServiceStatus };

  constructor(scope: Construct, id: string, props: ServiceProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Service" });
  }
}

export class ServiceAccount extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "serviceaccounts" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ServiceAccountProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: ServiceAccountProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "ServiceAccount" });
  }
}

export class Secret extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "secrets" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: SecretProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: SecretProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Secret" });
  }
}

export class ResourceQuota extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "resourcequotas" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ResourceQuotaProps & { readonly metadata: ApiObjectMetadata; readonly status?: ResourceQuotaStatus };

  constructor(scope: Construct, id: string, props: ResourceQuotaProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "ResourceQuota" });
  }
}

export class ReplicationController extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "replicationcontrollers" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ReplicationControllerProps & { readonly metadata: ApiObjectMetadata; readonly status?: ReplicationControllerStatus };

  constructor(scope: Construct, id: string, props: ReplicationControllerProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "ReplicationController" });
  }
}

export class PodTemplate extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "podtemplates" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: PodTemplateProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: PodTemplateProps) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "PodTemplate" });
  }
}

export class Pod extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "pods" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: PodProps & { readonly metadata: ApiObjectMetadata; readonly status?: PodStatus };

  constructor(scope: Construct, id: string, props: PodProps) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Pod" });
  }
}

export class PersistentVolume extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "persistentvolumes" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: PersistentVolumeProps & { readonly metadata: ApiObjectMetadata; readonly status?: PersistentVolumeStatus };

  constructor(scope: Construct, id: string, props: PersistentVolumeProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "PersistentVolume" });
  }
}

export class PersistentVolumeClaim extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "persistentvolumeclaims" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: PersistentVolumeClaimProps & { readonly metadata: ApiObjectMetadata; readonly status?: PersistentVolumeClaimStatus };

  constructor(scope: Construct, id: string, props: PersistentVolumeClaimProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "PersistentVolumeClaim" });
  }
}

export class Node extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "nodes" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: NodeProps & { readonly metadata: ApiObjectMetadata; readonly status?: NodeStatus };

  constructor(scope: Construct, id: string, props: NodeProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Node" });
  }
}

export class Namespace extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "namespaces" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: NamespaceProps & { readonly metadata: ApiObjectMetadata; readonly status?: NamespaceStatus };

  constructor(scope: Construct, id: string, props: NamespaceProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Namespace" });
  }
}

export class LimitRange extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "limitranges" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: LimitRangeProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: LimitRangeProps) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "LimitRange" });
  }
}

export class Event extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "events" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: EventProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: EventProps) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Event" });
  }
}

export class Endpoints extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "endpoints" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: EndpointsProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: EndpointsProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Endpoints" });
  }
}

export class ConfigMap extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "configmaps" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: ConfigMapProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: ConfigMapProps = {}) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "ConfigMap" });
  }
}

export class Binding extends ApiObject {
  /** What this class stands for in a kind's `creates`, `reads` and `lookup`. */
  static readonly "~resource" = { group: "", version: "v1", plural: "bindings" };
  /** Only a type: what `observed` returns for this object in a kind. */
  declare readonly "~observed"?: BindingProps & { readonly metadata: ApiObjectMetadata };

  constructor(scope: Construct, id: string, props: BindingProps) {
    super(scope, id, { ...props, apiVersion: "v1", kind: "Binding" });
  }
}

export interface NodeSelector {
  readonly nodeSelectorTerms: readonly (NodeSelectorTerm)[];
}

export interface NodeSelectorTerm {
  readonly matchExpressions?: readonly (NodeSelectorRequirement)[];
  readonly matchFields?: readonly (NodeSelectorRequirement)[];
}

export interface NodeSelectorRequirement {
  readonly key: string;
  readonly operator: string;
  readonly values?: readonly (string)[];
}

export interface ObjectReference {
  readonly kind?: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly uid?: string;
  readonly apiVersion?: string;
  readonly resourceVersion?: string;
  readonly fieldPath?: string;
}

export interface Toleration {
  readonly key?: string;
  readonly operator?: string;
  readonly value?: string;
  readonly effect?: string;
  readonly tolerationSeconds?: number;
}

export interface PersistentVolumeSpec {
  readonly capacity?: { readonly [key: string]: string | number };
  readonly gcePersistentDisk?: GCEPersistentDiskVolumeSource;
  readonly awsElasticBlockStore?: AWSElasticBlockStoreVolumeSource;
  readonly hostPath?: HostPathVolumeSource;
  readonly glusterfs?: GlusterfsPersistentVolumeSource;
  readonly nfs?: NFSVolumeSource;
  readonly rbd?: RBDPersistentVolumeSource;
  readonly iscsi?: ISCSIPersistentVolumeSource;
  readonly cinder?: CinderPersistentVolumeSource;
  readonly cephfs?: CephFSPersistentVolumeSource;
  readonly fc?: FCVolumeSource;
  readonly flocker?: FlockerVolumeSource;
  readonly flexVolume?: FlexPersistentVolumeSource;
  readonly azureFile?: AzureFilePersistentVolumeSource;
  readonly vsphereVolume?: VsphereVirtualDiskVolumeSource;
  readonly quobyte?: QuobyteVolumeSource;
  readonly azureDisk?: AzureDiskVolumeSource;
  readonly photonPersistentDisk?: PhotonPersistentDiskVolumeSource;
  readonly portworxVolume?: PortworxVolumeSource;
  readonly scaleIO?: ScaleIOPersistentVolumeSource;
  readonly local?: LocalVolumeSource;
  readonly storageos?: StorageOSPersistentVolumeSource;
  readonly csi?: CSIPersistentVolumeSource;
  readonly accessModes?: readonly (string)[];
  readonly claimRef?: ObjectReference;
  readonly persistentVolumeReclaimPolicy?: string;
  readonly storageClassName?: string;
  readonly mountOptions?: readonly (string)[];
  readonly volumeMode?: string;
  readonly nodeAffinity?: VolumeNodeAffinity;
  readonly volumeAttributesClassName?: string;
}

export interface VolumeNodeAffinity {
  readonly required?: NodeSelector;
}

export interface CSIPersistentVolumeSource {
  readonly driver: string;
  readonly volumeHandle: string;
  readonly readOnly?: boolean;
  readonly fsType?: string;
  readonly volumeAttributes?: { readonly [key: string]: string };
  readonly controllerPublishSecretRef?: SecretReference;
  readonly nodeStageSecretRef?: SecretReference;
  readonly nodePublishSecretRef?: SecretReference;
  readonly controllerExpandSecretRef?: SecretReference;
  readonly nodeExpandSecretRef?: SecretReference;
}

export interface SecretReference {
  readonly name?: string;
  readonly namespace?: string;
}

export interface StorageOSPersistentVolumeSource {
  readonly volumeName?: string;
  readonly volumeNamespace?: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly secretRef?: ObjectReference;
}

export interface LocalVolumeSource {
  readonly path: string;
  readonly fsType?: string;
}

export interface ScaleIOPersistentVolumeSource {
  readonly gateway: string;
  readonly system: string;
  readonly secretRef: SecretReference;
  readonly sslEnabled?: boolean;
  readonly protectionDomain?: string;
  readonly storagePool?: string;
  readonly storageMode?: string;
  readonly volumeName?: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
}

export interface PortworxVolumeSource {
  readonly volumeID: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
}

export interface PhotonPersistentDiskVolumeSource {
  readonly pdID: string;
  readonly fsType?: string;
}

export interface AzureDiskVolumeSource {
  readonly diskName: string;
  readonly diskURI: string;
  readonly cachingMode?: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly kind?: string;
}

export interface QuobyteVolumeSource {
  readonly registry: string;
  readonly volume: string;
  readonly readOnly?: boolean;
  readonly user?: string;
  readonly group?: string;
  readonly tenant?: string;
}

export interface VsphereVirtualDiskVolumeSource {
  readonly volumePath: string;
  readonly fsType?: string;
  readonly storagePolicyName?: string;
  readonly storagePolicyID?: string;
}

export interface AzureFilePersistentVolumeSource {
  readonly secretName: string;
  readonly shareName: string;
  readonly readOnly?: boolean;
  readonly secretNamespace?: string;
}

export interface FlexPersistentVolumeSource {
  readonly driver: string;
  readonly fsType?: string;
  readonly secretRef?: SecretReference;
  readonly readOnly?: boolean;
  readonly options?: { readonly [key: string]: string };
}

export interface FlockerVolumeSource {
  readonly datasetName?: string;
  readonly datasetUUID?: string;
}

export interface FCVolumeSource {
  readonly targetWWNs?: readonly (string)[];
  readonly lun?: number;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly wwids?: readonly (string)[];
}

export interface CephFSPersistentVolumeSource {
  readonly monitors: readonly (string)[];
  readonly path?: string;
  readonly user?: string;
  readonly secretFile?: string;
  readonly secretRef?: SecretReference;
  readonly readOnly?: boolean;
}

export interface CinderPersistentVolumeSource {
  readonly volumeID: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly secretRef?: SecretReference;
}

export interface ISCSIPersistentVolumeSource {
  readonly targetPortal: string;
  readonly iqn: string;
  readonly lun?: number;
  readonly iscsiInterface?: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly portals?: readonly (string)[];
  readonly chapAuthDiscovery?: boolean;
  readonly chapAuthSession?: boolean;
  readonly secretRef?: SecretReference;
  readonly initiatorName?: string;
}

export interface RBDPersistentVolumeSource {
  readonly monitors: readonly (string)[];
  readonly image: string;
  readonly fsType?: string;
  readonly pool?: string;
  readonly user?: string;
  readonly keyring?: string;
  readonly secretRef?: SecretReference;
  readonly readOnly?: boolean;
}

export interface NFSVolumeSource {
  readonly server: string;
  readonly path: string;
  readonly readOnly?: boolean;
}

export interface GlusterfsPersistentVolumeSource {
  readonly endpoints: string;
  readonly path: string;
  readonly readOnly?: boolean;
  readonly endpointsNamespace?: string;
}

export interface HostPathVolumeSource {
  readonly path: string;
  readonly type?: string;
}

export interface AWSElasticBlockStoreVolumeSource {
  readonly volumeID: string;
  readonly fsType?: string;
  readonly partition?: number;
  readonly readOnly?: boolean;
}

export interface GCEPersistentDiskVolumeSource {
  readonly pdName: string;
  readonly fsType?: string;
  readonly partition?: number;
  readonly readOnly?: boolean;
}

export interface TopologySelectorTerm {
  readonly matchLabelExpressions?: readonly (TopologySelectorLabelRequirement)[];
}

export interface TopologySelectorLabelRequirement {
  readonly key: string;
  readonly values: readonly (string)[];
}

export interface TypedLocalObjectReference {
  readonly apiGroup?: string;
  readonly kind: string;
  readonly name: string;
}

export interface PodTemplateSpec {
  readonly metadata?: meta_v1.ObjectMeta;
  readonly spec: PodSpec;
}

export interface PodSpec {
  readonly volumes?: readonly (Volume)[];
  readonly initContainers?: readonly (Container)[];
  readonly containers: readonly (Container)[];
  readonly ephemeralContainers?: readonly (EphemeralContainer)[];
  readonly restartPolicy?: string;
  readonly terminationGracePeriodSeconds?: number;
  readonly activeDeadlineSeconds?: number;
  readonly dnsPolicy?: string;
  readonly nodeSelector?: { readonly [key: string]: string };
  readonly serviceAccountName?: string;
  readonly serviceAccount?: string;
  readonly automountServiceAccountToken?: boolean;
  readonly nodeName?: string;
  readonly hostNetwork?: boolean;
  readonly hostPID?: boolean;
  readonly hostIPC?: boolean;
  readonly shareProcessNamespace?: boolean;
  readonly securityContext?: PodSecurityContext;
  readonly imagePullSecrets?: readonly (LocalObjectReference)[];
  readonly hostname?: string;
  readonly subdomain?: string;
  readonly affinity?: Affinity;
  readonly schedulerName?: string;
  readonly tolerations?: readonly (Toleration)[];
  readonly hostAliases?: readonly (HostAlias)[];
  readonly priorityClassName?: string;
  readonly priority?: number;
  readonly dnsConfig?: PodDNSConfig;
  readonly readinessGates?: readonly (PodReadinessGate)[];
  readonly runtimeClassName?: string;
  readonly enableServiceLinks?: boolean;
  readonly preemptionPolicy?: string;
  readonly overhead?: { readonly [key: string]: string | number };
  readonly topologySpreadConstraints?: readonly (TopologySpreadConstraint)[];
  readonly setHostnameAsFQDN?: boolean;
  readonly os?: PodOS;
  readonly hostUsers?: boolean;
  readonly schedulingGates?: readonly (PodSchedulingGate)[];
  readonly resourceClaims?: readonly (PodResourceClaim)[];
  readonly resources?: ResourceRequirements;
  readonly hostnameOverride?: string;
  readonly schedulingGroup?: PodSchedulingGroup;
  readonly evictionResponders?: readonly (EvictionResponder)[];
}

export interface EvictionResponder {
  readonly name: string;
  readonly priority: number;
}

export interface PodSchedulingGroup {
  readonly podGroupName?: string;
}

export interface ResourceRequirements {
  readonly limits?: { readonly [key: string]: string | number };
  readonly requests?: { readonly [key: string]: string | number };
  readonly claims?: readonly (ResourceClaim)[];
}

export interface ResourceClaim {
  readonly name: string;
  readonly request?: string;
}

export interface PodResourceClaim {
  readonly name: string;
  readonly resourceClaimName?: string;
  readonly resourceClaimTemplateName?: string;
}

export interface PodSchedulingGate {
  readonly name: string;
}

export interface PodOS {
  readonly name: string;
}

export interface TopologySpreadConstraint {
  readonly maxSkew: number;
  readonly topologyKey: string;
  readonly whenUnsatisfiable: string;
  readonly labelSelector?: meta_v1.LabelSelector;
  readonly minDomains?: number;
  readonly nodeAffinityPolicy?: string;
  readonly nodeTaintsPolicy?: string;
  readonly matchLabelKeys?: readonly (string)[];
}

export interface PodReadinessGate {
  readonly conditionType: string;
}

export interface PodDNSConfig {
  readonly nameservers?: readonly (string)[];
  readonly searches?: readonly (string)[];
  readonly options?: readonly (PodDNSConfigOption)[];
}

export interface PodDNSConfigOption {
  readonly name?: string;
  readonly value?: string;
}

export interface HostAlias {
  readonly ip: string;
  readonly hostnames?: readonly (string)[];
}

export interface Affinity {
  readonly nodeAffinity?: NodeAffinity;
  readonly podAffinity?: PodAffinity;
  readonly podAntiAffinity?: PodAntiAffinity;
}

export interface PodAntiAffinity {
  readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly (PodAffinityTerm)[];
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly (WeightedPodAffinityTerm)[];
}

export interface WeightedPodAffinityTerm {
  readonly weight: number;
  readonly podAffinityTerm: PodAffinityTerm;
}

export interface PodAffinityTerm {
  readonly labelSelector?: meta_v1.LabelSelector;
  readonly namespaces?: readonly (string)[];
  readonly topologyKey: string;
  readonly namespaceSelector?: meta_v1.LabelSelector;
  readonly matchLabelKeys?: readonly (string)[];
  readonly mismatchLabelKeys?: readonly (string)[];
}

export interface PodAffinity {
  readonly requiredDuringSchedulingIgnoredDuringExecution?: readonly (PodAffinityTerm)[];
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly (WeightedPodAffinityTerm)[];
}

export interface NodeAffinity {
  readonly requiredDuringSchedulingIgnoredDuringExecution?: NodeSelector;
  readonly preferredDuringSchedulingIgnoredDuringExecution?: readonly (PreferredSchedulingTerm)[];
}

export interface PreferredSchedulingTerm {
  readonly weight: number;
  readonly preference: NodeSelectorTerm;
}

export interface LocalObjectReference {
  readonly name?: string;
}

export interface PodSecurityContext {
  readonly seLinuxOptions?: SELinuxOptions;
  readonly windowsOptions?: WindowsSecurityContextOptions;
  readonly runAsUser?: number;
  readonly runAsGroup?: number;
  readonly runAsNonRoot?: boolean;
  readonly supplementalGroups?: readonly (number)[];
  readonly supplementalGroupsPolicy?: string;
  readonly fsGroup?: number;
  readonly sysctls?: readonly (Sysctl)[];
  readonly fsGroupChangePolicy?: string;
  readonly seccompProfile?: SeccompProfile;
  readonly appArmorProfile?: AppArmorProfile;
  readonly seLinuxChangePolicy?: string;
}

export interface AppArmorProfile {
  readonly type: string;
  readonly localhostProfile?: string;
}

export interface SeccompProfile {
  readonly type: string;
  readonly localhostProfile?: string;
}

export interface Sysctl {
  readonly name: string;
  readonly value?: string;
}

export interface WindowsSecurityContextOptions {
  readonly gmsaCredentialSpecName?: string;
  readonly gmsaCredentialSpec?: string;
  readonly runAsUserName?: string;
  readonly hostProcess?: boolean;
}

export interface SELinuxOptions {
  readonly user?: string;
  readonly role?: string;
  readonly type?: string;
  readonly level?: string;
}

export interface EphemeralContainer {
  readonly name: string;
  readonly image?: string;
  readonly command?: readonly (string)[];
  readonly args?: readonly (string)[];
  readonly workingDir?: string;
  readonly ports?: readonly (ContainerPort)[];
  readonly envFrom?: readonly (EnvFromSource)[];
  readonly env?: readonly (EnvVar)[];
  readonly resources?: ResourceRequirements;
  readonly resizePolicy?: readonly (ContainerResizePolicy)[];
  readonly restartPolicy?: string;
  readonly restartPolicyRules?: readonly (ContainerRestartRule)[];
  readonly volumeMounts?: readonly (VolumeMount)[];
  readonly volumeDevices?: readonly (VolumeDevice)[];
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly startupProbe?: Probe;
  readonly lifecycle?: Lifecycle;
  readonly terminationMessagePath?: string;
  readonly terminationMessagePolicy?: string;
  readonly imagePullPolicy?: string;
  readonly securityContext?: SecurityContext;
  readonly stdin?: boolean;
  readonly stdinOnce?: boolean;
  readonly tty?: boolean;
  readonly targetContainerName?: string;
}

export interface SecurityContext {
  readonly capabilities?: Capabilities;
  readonly privileged?: boolean;
  readonly seLinuxOptions?: SELinuxOptions;
  readonly windowsOptions?: WindowsSecurityContextOptions;
  readonly runAsUser?: number;
  readonly runAsGroup?: number;
  readonly runAsNonRoot?: boolean;
  readonly readOnlyRootFilesystem?: boolean;
  readonly allowPrivilegeEscalation?: boolean;
  readonly procMount?: string;
  readonly seccompProfile?: SeccompProfile;
  readonly appArmorProfile?: AppArmorProfile;
}

export interface Capabilities {
  readonly add?: readonly (string)[];
  readonly drop?: readonly (string)[];
}

export interface Lifecycle {
  readonly postStart?: LifecycleHandler;
  readonly preStop?: LifecycleHandler;
  readonly stopSignal?: string;
}

export interface LifecycleHandler {
  readonly exec?: ExecAction;
  readonly httpGet?: HTTPGetAction;
  readonly tcpSocket?: TCPSocketAction;
  readonly sleep?: SleepAction;
}

export interface SleepAction {
  readonly seconds: number;
}

export interface TCPSocketAction {
  readonly port: number | string;
  readonly host?: string;
}

export interface HTTPGetAction {
  readonly path?: string;
  readonly port: number | string;
  readonly host?: string;
  readonly scheme?: string;
  readonly httpHeaders?: readonly (HTTPHeader)[];
  readonly protocol?: string;
}

export interface HTTPHeader {
  readonly name: string;
  readonly value?: string;
}

export interface ExecAction {
  readonly command?: readonly (string)[];
}

export interface Probe {
  readonly exec?: ExecAction;
  readonly httpGet?: HTTPGetAction;
  readonly tcpSocket?: TCPSocketAction;
  readonly grpc?: GRPCAction;
  readonly initialDelaySeconds?: number;
  readonly timeoutSeconds?: number;
  readonly periodSeconds?: number;
  readonly successThreshold?: number;
  readonly failureThreshold?: number;
  readonly terminationGracePeriodSeconds?: number;
}

export interface GRPCAction {
  readonly port: number;
  readonly service?: string;
  readonly mode?: string;
}

export interface VolumeDevice {
  readonly name: string;
  readonly devicePath: string;
}

export interface VolumeMount {
  readonly name: string;
  readonly readOnly?: boolean;
  readonly recursiveReadOnly?: string;
  readonly mountPath: string;
  readonly subPath?: string;
  readonly mountPropagation?: string;
  readonly subPathExpr?: string;
  readonly bindMountOptions?: readonly (string)[];
}

export interface ContainerRestartRule {
  readonly action: string;
  readonly exitCodes?: ContainerRestartRuleOnExitCodes;
}

export interface ContainerRestartRuleOnExitCodes {
  readonly operator: string;
  readonly values?: readonly (number)[];
}

export interface ContainerResizePolicy {
  readonly resourceName: string;
  readonly restartPolicy: string;
}

export interface EnvVar {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: EnvVarSource;
}

export interface EnvVarSource {
  readonly fieldRef?: ObjectFieldSelector;
  readonly resourceFieldRef?: ResourceFieldSelector;
  readonly configMapKeyRef?: ConfigMapKeySelector;
  readonly secretKeyRef?: SecretKeySelector;
  readonly fileKeyRef?: FileKeySelector;
}

export interface FileKeySelector {
  readonly volumeName: string;
  readonly path: string;
  readonly key: string;
  readonly optional?: boolean;
}

export interface SecretKeySelector {
  readonly name?: string;
  readonly key: string;
  readonly optional?: boolean;
}

export interface ConfigMapKeySelector {
  readonly name?: string;
  readonly key: string;
  readonly optional?: boolean;
}

export interface ResourceFieldSelector {
  readonly containerName?: string;
  readonly resource: string;
  readonly divisor?: string | number;
}

export interface ObjectFieldSelector {
  readonly apiVersion?: string;
  readonly fieldPath: string;
}

export interface EnvFromSource {
  readonly prefix?: string;
  readonly configMapRef?: ConfigMapEnvSource;
  readonly secretRef?: SecretEnvSource;
}

export interface SecretEnvSource {
  readonly name?: string;
  readonly optional?: boolean;
}

export interface ConfigMapEnvSource {
  readonly name?: string;
  readonly optional?: boolean;
}

export interface ContainerPort {
  readonly name?: string;
  readonly hostPort?: number;
  readonly containerPort: number;
  readonly protocol?: string;
  readonly hostIP?: string;
}

export interface Container {
  readonly name: string;
  readonly image?: string;
  readonly command?: readonly (string)[];
  readonly args?: readonly (string)[];
  readonly workingDir?: string;
  readonly ports?: readonly (ContainerPort)[];
  readonly envFrom?: readonly (EnvFromSource)[];
  readonly env?: readonly (EnvVar)[];
  readonly resources?: ResourceRequirements;
  readonly resizePolicy?: readonly (ContainerResizePolicy)[];
  readonly restartPolicy?: string;
  readonly restartPolicyRules?: readonly (ContainerRestartRule)[];
  readonly volumeMounts?: readonly (VolumeMount)[];
  readonly volumeDevices?: readonly (VolumeDevice)[];
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly startupProbe?: Probe;
  readonly lifecycle?: Lifecycle;
  readonly terminationMessagePath?: string;
  readonly terminationMessagePolicy?: string;
  readonly imagePullPolicy?: string;
  readonly securityContext?: SecurityContext;
  readonly stdin?: boolean;
  readonly stdinOnce?: boolean;
  readonly tty?: boolean;
}

export interface Volume {
  readonly name: string;
  readonly hostPath?: HostPathVolumeSource;
  readonly emptyDir?: EmptyDirVolumeSource;
  readonly gcePersistentDisk?: GCEPersistentDiskVolumeSource;
  readonly awsElasticBlockStore?: AWSElasticBlockStoreVolumeSource;
  readonly gitRepo?: GitRepoVolumeSource;
  readonly secret?: SecretVolumeSource;
  readonly nfs?: NFSVolumeSource;
  readonly iscsi?: ISCSIVolumeSource;
  readonly glusterfs?: GlusterfsVolumeSource;
  readonly persistentVolumeClaim?: PersistentVolumeClaimVolumeSource;
  readonly rbd?: RBDVolumeSource;
  readonly flexVolume?: FlexVolumeSource;
  readonly cinder?: CinderVolumeSource;
  readonly cephfs?: CephFSVolumeSource;
  readonly flocker?: FlockerVolumeSource;
  readonly downwardAPI?: DownwardAPIVolumeSource;
  readonly fc?: FCVolumeSource;
  readonly azureFile?: AzureFileVolumeSource;
  readonly configMap?: ConfigMapVolumeSource;
  readonly vsphereVolume?: VsphereVirtualDiskVolumeSource;
  readonly quobyte?: QuobyteVolumeSource;
  readonly azureDisk?: AzureDiskVolumeSource;
  readonly photonPersistentDisk?: PhotonPersistentDiskVolumeSource;
  readonly projected?: ProjectedVolumeSource;
  readonly portworxVolume?: PortworxVolumeSource;
  readonly scaleIO?: ScaleIOVolumeSource;
  readonly storageos?: StorageOSVolumeSource;
  readonly csi?: CSIVolumeSource;
  readonly ephemeral?: EphemeralVolumeSource;
  readonly image?: ImageVolumeSource;
}

export interface ImageVolumeSource {
  readonly reference?: string;
  readonly pullPolicy?: string;
}

export interface EphemeralVolumeSource {
  readonly volumeClaimTemplate?: PersistentVolumeClaimTemplate;
}

export interface PersistentVolumeClaimTemplate {
  readonly metadata?: meta_v1.ObjectMeta;
  readonly spec: PersistentVolumeClaimSpec;
}

export interface PersistentVolumeClaimSpec {
  readonly accessModes?: readonly (string)[];
  readonly selector?: meta_v1.LabelSelector;
  readonly resources?: VolumeResourceRequirements;
  readonly volumeName?: string;
  readonly storageClassName?: string;
  readonly volumeMode?: string;
  readonly dataSource?: TypedLocalObjectReference;
  readonly dataSourceRef?: TypedObjectReference;
  readonly volumeAttributesClassName?: string;
}

export interface TypedObjectReference {
  readonly apiGroup?: string;
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

export interface VolumeResourceRequirements {
  readonly limits?: { readonly [key: string]: string | number };
  readonly requests?: { readonly [key: string]: string | number };
}

export interface CSIVolumeSource {
  readonly driver: string;
  readonly readOnly?: boolean;
  readonly fsType?: string;
  readonly volumeAttributes?: { readonly [key: string]: string };
  readonly nodePublishSecretRef?: LocalObjectReference;
}

export interface StorageOSVolumeSource {
  readonly volumeName?: string;
  readonly volumeNamespace?: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly secretRef?: LocalObjectReference;
}

export interface ScaleIOVolumeSource {
  readonly gateway: string;
  readonly system: string;
  readonly secretRef: LocalObjectReference;
  readonly sslEnabled?: boolean;
  readonly protectionDomain?: string;
  readonly storagePool?: string;
  readonly storageMode?: string;
  readonly volumeName?: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
}

export interface ProjectedVolumeSource {
  readonly sources?: readonly (VolumeProjection)[];
  readonly defaultMode?: number;
  readonly defaultUser?: number;
}

export interface VolumeProjection {
  readonly secret?: SecretProjection;
  readonly downwardAPI?: DownwardAPIProjection;
  readonly configMap?: ConfigMapProjection;
  readonly serviceAccountToken?: ServiceAccountTokenProjection;
  readonly clusterTrustBundle?: ClusterTrustBundleProjection;
  readonly podCertificate?: PodCertificateProjection;
}

export interface PodCertificateProjection {
  readonly signerName: string;
  readonly keyType: string;
  readonly maxExpirationSeconds?: number;
  readonly credentialBundlePath?: string;
  readonly keyPath?: string;
  readonly certificateChainPath?: string;
  readonly userAnnotations?: { readonly [key: string]: string };
  readonly user?: number;
}

export interface ClusterTrustBundleProjection {
  readonly name?: string;
  readonly signerName?: string;
  readonly labelSelector?: meta_v1.LabelSelector;
  readonly optional?: boolean;
  readonly path: string;
  readonly user?: number;
}

export interface ServiceAccountTokenProjection {
  readonly audience?: string;
  readonly expirationSeconds?: number;
  readonly path: string;
  readonly user?: number;
}

export interface ConfigMapProjection {
  readonly name?: string;
  readonly items?: readonly (KeyToPath)[];
  readonly optional?: boolean;
}

export interface KeyToPath {
  readonly key: string;
  readonly path: string;
  readonly mode?: number;
  readonly user?: number;
}

export interface DownwardAPIProjection {
  readonly items?: readonly (DownwardAPIVolumeFile)[];
}

export interface DownwardAPIVolumeFile {
  readonly path: string;
  readonly fieldRef?: ObjectFieldSelector;
  readonly resourceFieldRef?: ResourceFieldSelector;
  readonly mode?: number;
  readonly user?: number;
}

export interface SecretProjection {
  readonly name?: string;
  readonly items?: readonly (KeyToPath)[];
  readonly optional?: boolean;
}

export interface ConfigMapVolumeSource {
  readonly name?: string;
  readonly items?: readonly (KeyToPath)[];
  readonly defaultMode?: number;
  readonly optional?: boolean;
  readonly defaultUser?: number;
}

export interface AzureFileVolumeSource {
  readonly secretName: string;
  readonly shareName: string;
  readonly readOnly?: boolean;
}

export interface DownwardAPIVolumeSource {
  readonly items?: readonly (DownwardAPIVolumeFile)[];
  readonly defaultMode?: number;
  readonly defaultUser?: number;
}

export interface CephFSVolumeSource {
  readonly monitors: readonly (string)[];
  readonly path?: string;
  readonly user?: string;
  readonly secretFile?: string;
  readonly secretRef?: LocalObjectReference;
  readonly readOnly?: boolean;
}

export interface CinderVolumeSource {
  readonly volumeID: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly secretRef?: LocalObjectReference;
}

export interface FlexVolumeSource {
  readonly driver: string;
  readonly fsType?: string;
  readonly secretRef?: LocalObjectReference;
  readonly readOnly?: boolean;
  readonly options?: { readonly [key: string]: string };
}

export interface RBDVolumeSource {
  readonly monitors: readonly (string)[];
  readonly image: string;
  readonly fsType?: string;
  readonly pool?: string;
  readonly user?: string;
  readonly keyring?: string;
  readonly secretRef?: LocalObjectReference;
  readonly readOnly?: boolean;
}

export interface PersistentVolumeClaimVolumeSource {
  readonly claimName: string;
  readonly readOnly?: boolean;
}

export interface GlusterfsVolumeSource {
  readonly endpoints: string;
  readonly path: string;
  readonly readOnly?: boolean;
}

export interface ISCSIVolumeSource {
  readonly targetPortal: string;
  readonly iqn: string;
  readonly lun?: number;
  readonly iscsiInterface?: string;
  readonly fsType?: string;
  readonly readOnly?: boolean;
  readonly portals?: readonly (string)[];
  readonly chapAuthDiscovery?: boolean;
  readonly chapAuthSession?: boolean;
  readonly secretRef?: LocalObjectReference;
  readonly initiatorName?: string;
}

export interface SecretVolumeSource {
  readonly secretName?: string;
  readonly items?: readonly (KeyToPath)[];
  readonly defaultMode?: number;
  readonly optional?: boolean;
  readonly defaultUser?: number;
}

export interface GitRepoVolumeSource {
  readonly repository: string;
  readonly revision?: string;
  readonly directory?: string;
}

export interface EmptyDirVolumeSource {
  readonly medium?: string;
  readonly sizeLimit?: string | number;
  readonly mode?: number;
}

export interface EventSource {
  readonly component?: string;
  readonly host?: string;
}

export interface PersistentVolumeClaimProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: PersistentVolumeClaimSpec;
}

export interface PersistentVolumeClaimStatus {
  readonly phase?: string;
  readonly accessModes?: readonly (string)[];
  readonly capacity?: { readonly [key: string]: string | number };
  readonly conditions?: readonly (PersistentVolumeClaimCondition)[];
  readonly allocatedResources?: { readonly [key: string]: string | number };
  readonly allocatedResourceStatuses?: { readonly [key: string]: string };
  readonly currentVolumeAttributesClassName?: string;
  readonly modifyVolumeStatus?: ModifyVolumeStatus;
  readonly healthStatus?: VolumeHealthStatus;
}

export interface VolumeHealthStatus {
  readonly healthConditions?: readonly (VolumeHealthCondition)[];
  readonly lastTransitionTime?: string;
}

export interface VolumeHealthCondition {
  readonly status: string;
  readonly reason: string;
  readonly message?: string;
}

export interface ModifyVolumeStatus {
  readonly targetVolumeAttributesClassName?: string;
  readonly status: string;
}

export interface PersistentVolumeClaimCondition {
  readonly type: string;
  readonly status: string;
  readonly lastProbeTime?: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface ServiceProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: ServiceSpec;
}

export interface ServiceStatus {
  readonly loadBalancer?: LoadBalancerStatus;
  readonly conditions?: readonly (meta_v1.Condition)[];
}

export interface LoadBalancerStatus {
  readonly ingress?: readonly (LoadBalancerIngress)[];
}

export interface LoadBalancerIngress {
  readonly ip?: string;
  readonly hostname?: string;
  readonly ipMode?: string;
  readonly ports?: readonly (PortStatus)[];
}

export interface PortStatus {
  readonly port: number;
  readonly protocol: string;
  readonly error?: string;
}

export interface ServiceSpec {
  readonly ports?: readonly (ServicePort)[];
  readonly selector?: { readonly [key: string]: string };
  readonly clusterIP?: string;
  readonly clusterIPs?: readonly (string)[];
  readonly type?: string;
  readonly externalIPs?: readonly (string)[];
  readonly sessionAffinity?: string;
  readonly loadBalancerIP?: string;
  readonly loadBalancerSourceRanges?: readonly (string)[];
  readonly externalName?: string;
  readonly externalTrafficPolicy?: string;
  readonly healthCheckNodePort?: number;
  readonly publishNotReadyAddresses?: boolean;
  readonly sessionAffinityConfig?: SessionAffinityConfig;
  readonly ipFamilies?: readonly (string)[];
  readonly ipFamilyPolicy?: string;
  readonly allocateLoadBalancerNodePorts?: boolean;
  readonly loadBalancerClass?: string;
  readonly internalTrafficPolicy?: string;
  readonly trafficDistribution?: string;
}

export interface SessionAffinityConfig {
  readonly clientIP?: ClientIPConfig;
}

export interface ClientIPConfig {
  readonly timeoutSeconds?: number;
}

export interface ServicePort {
  readonly name?: string;
  readonly protocol?: string;
  readonly appProtocol?: string;
  readonly port: number;
  readonly targetPort?: number | string;
  readonly nodePort?: number;
}

export interface ServiceAccountProps {
  readonly metadata?: ApiObjectMetadata;
  readonly secrets?: readonly (ObjectReference)[];
  readonly imagePullSecrets?: readonly (LocalObjectReference)[];
  readonly automountServiceAccountToken?: boolean;
}

export interface SecretProps {
  readonly metadata?: ApiObjectMetadata;
  readonly immutable?: boolean;
  readonly data?: { readonly [key: string]: string };
  readonly stringData?: { readonly [key: string]: string };
  readonly type?: string;
}

export interface ResourceQuotaProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: ResourceQuotaSpec;
}

export interface ResourceQuotaStatus {
  readonly hard?: { readonly [key: string]: string | number };
  readonly used?: { readonly [key: string]: string | number };
}

export interface ResourceQuotaSpec {
  readonly hard?: { readonly [key: string]: string | number };
  readonly scopes?: readonly (string)[];
  readonly scopeSelector?: ScopeSelector;
}

export interface ScopeSelector {
  readonly matchExpressions?: readonly (ScopedResourceSelectorRequirement)[];
}

export interface ScopedResourceSelectorRequirement {
  readonly scopeName: string;
  readonly operator: string;
  readonly values?: readonly (string)[];
}

export interface ReplicationControllerProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: ReplicationControllerSpec;
}

export interface ReplicationControllerStatus {
  readonly replicas: number;
  readonly fullyLabeledReplicas?: number;
  readonly readyReplicas?: number;
  readonly availableReplicas?: number;
  readonly observedGeneration?: number;
  readonly conditions?: readonly (ReplicationControllerCondition)[];
}

export interface ReplicationControllerCondition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface ReplicationControllerSpec {
  readonly replicas?: number;
  readonly minReadySeconds?: number;
  readonly selector?: { readonly [key: string]: string };
  readonly template?: PodTemplateSpec;
}

export interface PodTemplateProps {
  readonly metadata?: ApiObjectMetadata;
  readonly template: PodTemplateSpec;
}

export interface PodProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: PodSpec;
}

export interface PodStatus {
  readonly observedGeneration?: number;
  readonly phase?: string;
  readonly conditions?: readonly (PodCondition)[];
  readonly message?: string;
  readonly reason?: string;
  readonly nominatedNodeName?: string;
  readonly hostIP?: string;
  readonly hostIPs?: readonly (HostIP)[];
  readonly podIP?: string;
  readonly podIPs?: readonly (PodIP)[];
  readonly startTime?: string;
  readonly initContainerStatuses?: readonly (ContainerStatus)[];
  readonly containerStatuses?: readonly (ContainerStatus)[];
  readonly qosClass?: string;
  readonly ephemeralContainerStatuses?: readonly (ContainerStatus)[];
  readonly resize?: string;
  readonly resourceClaimStatuses?: readonly (PodResourceClaimStatus)[];
  readonly extendedResourceClaimStatus?: PodExtendedResourceClaimStatus;
  readonly allocatedResources?: { readonly [key: string]: string | number };
  readonly resources?: ResourceRequirements;
  readonly nodeAllocatableResourceClaimStatuses?: readonly (NodeAllocatableResourceClaimStatus)[];
  readonly volumeHealth?: readonly (PodVolumeHealth)[];
}

export interface PodVolumeHealth {
  readonly name: string;
  readonly healthConditions?: readonly (VolumeHealthCondition)[];
  readonly lastTransitionTime?: string;
}

export interface NodeAllocatableResourceClaimStatus {
  readonly resourceClaimName: string;
  readonly containers?: readonly (string)[];
  readonly resources: { readonly [key: string]: string | number };
  readonly mapping?: readonly (NodeAllocatableMappedResources)[];
  readonly overhead?: readonly (NodeAllocatableOverheadResources)[];
}

export interface NodeAllocatableOverheadResources {
  readonly name: string;
  readonly perPod?: string | number;
  readonly perContainer?: string | number;
}

export interface NodeAllocatableMappedResources {
  readonly name: string;
  readonly quantity: string | number;
}

export interface PodExtendedResourceClaimStatus {
  readonly requestMappings: readonly (ContainerExtendedResourceRequest)[];
  readonly resourceClaimName: string;
}

export interface ContainerExtendedResourceRequest {
  readonly containerName: string;
  readonly resourceName: string;
  readonly requestName: string;
}

export interface PodResourceClaimStatus {
  readonly name: string;
  readonly resourceClaimName?: string;
}

export interface ContainerStatus {
  readonly name: string;
  readonly state?: ContainerState;
  readonly lastState?: ContainerState;
  readonly ready: boolean;
  readonly restartCount: number;
  readonly image: string;
  readonly imageID: string;
  readonly containerID?: string;
  readonly started?: boolean;
  readonly allocatedResources?: { readonly [key: string]: string | number };
  readonly resources?: ResourceRequirements;
  readonly volumeMounts?: readonly (VolumeMountStatus)[];
  readonly user?: ContainerUser;
  readonly allocatedResourcesStatus?: readonly (ResourceStatus)[];
  readonly stopSignal?: string;
}

export interface ResourceStatus {
  readonly name: string;
  readonly resources?: readonly (ResourceHealth)[];
}

export interface ResourceHealth {
  readonly resourceID: string;
  readonly health?: string;
  readonly message?: string;
}

export interface ContainerUser {
  readonly linux?: LinuxContainerUser;
}

export interface LinuxContainerUser {
  readonly uid: number;
  readonly gid: number;
  readonly supplementalGroups?: readonly (number)[];
}

export interface VolumeMountStatus {
  readonly name: string;
  readonly mountPath: string;
  readonly readOnly?: boolean;
  readonly recursiveReadOnly?: string;
  readonly volumeStatus?: VolumeStatus;
}

export interface VolumeStatus {
  readonly image?: ImageVolumeStatus;
}

export interface ImageVolumeStatus {
  readonly imageRef: string;
}

export interface ContainerState {
  readonly waiting?: ContainerStateWaiting;
  readonly running?: ContainerStateRunning;
  readonly terminated?: ContainerStateTerminated;
}

export interface ContainerStateTerminated {
  readonly exitCode: number;
  readonly signal?: number;
  readonly reason?: string;
  readonly message?: string;
  readonly startedAt?: string;
  readonly finishedAt?: string;
  readonly containerID?: string;
}

export interface ContainerStateRunning {
  readonly startedAt?: string;
}

export interface ContainerStateWaiting {
  readonly reason?: string;
  readonly message?: string;
}

export interface PodIP {
  readonly ip: string;
}

export interface HostIP {
  readonly ip: string;
}

export interface PodCondition {
  readonly type: string;
  readonly observedGeneration?: number;
  readonly status: string;
  readonly lastProbeTime?: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface PersistentVolumeProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: PersistentVolumeSpec;
}

export interface PersistentVolumeStatus {
  readonly phase?: string;
  readonly message?: string;
  readonly reason?: string;
  readonly lastPhaseTransitionTime?: string;
}

export interface NodeProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: NodeSpec;
}

export interface NodeStatus {
  readonly capacity?: { readonly [key: string]: string | number };
  readonly allocatable?: { readonly [key: string]: string | number };
  readonly phase?: string;
  readonly conditions?: readonly (NodeCondition)[];
  readonly addresses?: readonly (NodeAddress)[];
  readonly daemonEndpoints: NodeDaemonEndpoints;
  readonly nodeInfo: NodeSystemInfo;
  readonly images?: readonly (ContainerImage)[];
  readonly volumesInUse?: readonly (string)[];
  readonly volumesAttached?: readonly (AttachedVolume)[];
  readonly config?: NodeConfigStatus;
  readonly runtimeHandlers?: readonly (NodeRuntimeHandler)[];
  readonly features?: NodeFeatures;
  readonly declaredFeatures?: readonly (string)[];
}

export interface NodeFeatures {
  readonly supplementalGroupsPolicy?: boolean;
}

export interface NodeRuntimeHandler {
  readonly name?: string;
  readonly features?: NodeRuntimeHandlerFeatures;
}

export interface NodeRuntimeHandlerFeatures {
  readonly recursiveReadOnlyMounts?: boolean;
  readonly userNamespaces?: boolean;
}

export interface NodeConfigStatus {
  readonly assigned?: NodeConfigSource;
  readonly active?: NodeConfigSource;
  readonly lastKnownGood?: NodeConfigSource;
  readonly error?: string;
}

export interface NodeConfigSource {
  readonly configMap?: ConfigMapNodeConfigSource;
}

export interface ConfigMapNodeConfigSource {
  readonly namespace: string;
  readonly name: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly kubeletConfigKey: string;
}

export interface AttachedVolume {
  readonly name: string;
  readonly devicePath: string;
}

export interface ContainerImage {
  readonly names?: readonly (string)[];
  readonly sizeBytes?: number;
}

export interface NodeSystemInfo {
  readonly machineID: string;
  readonly systemUUID: string;
  readonly bootID: string;
  readonly kernelVersion: string;
  readonly osImage: string;
  readonly containerRuntimeVersion: string;
  readonly kubeletVersion: string;
  readonly kubeProxyVersion: string;
  readonly operatingSystem: string;
  readonly architecture: string;
  readonly swap?: NodeSwapStatus;
  readonly runningInUserNamespace?: boolean;
}

export interface NodeSwapStatus {
  readonly capacity?: number;
}

export interface NodeDaemonEndpoints {
  readonly kubeletEndpoint: DaemonEndpoint;
}

export interface DaemonEndpoint {
  readonly Port: number;
}

export interface NodeAddress {
  readonly type: string;
  readonly address: string;
}

export interface NodeCondition {
  readonly type: string;
  readonly status: string;
  readonly lastHeartbeatTime?: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface NodeSpec {
  readonly podCIDR?: string;
  readonly podCIDRs?: readonly (string)[];
  readonly providerID?: string;
  readonly unschedulable?: boolean;
  readonly taints?: readonly (Taint)[];
  readonly configSource?: NodeConfigSource;
  readonly externalID?: string;
  readonly podPreemptionPolicy?: NodePodPreemptionPolicy;
}

export interface NodePodPreemptionPolicy {
  readonly disableResizePreemption?: readonly (string)[];
}

export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: string;
  readonly timeAdded?: string;
}

export interface NamespaceProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec?: NamespaceSpec;
}

export interface NamespaceStatus {
  readonly phase?: string;
  readonly conditions?: readonly (NamespaceCondition)[];
}

export interface NamespaceCondition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
  readonly reason?: string;
  readonly message?: string;
}

export interface NamespaceSpec {
  readonly finalizers?: readonly (string)[];
}

export interface LimitRangeProps {
  readonly metadata?: ApiObjectMetadata;
  readonly spec: LimitRangeSpec;
}

export interface LimitRangeSpec {
  readonly limits: readonly (LimitRangeItem)[];
}

export interface LimitRangeItem {
  readonly type: string;
  readonly max?: { readonly [key: string]: string | number };
  readonly min?: { readonly [key: string]: string | number };
  readonly default?: { readonly [key: string]: string | number };
  readonly defaultRequest?: { readonly [key: string]: string | number };
  readonly maxLimitRequestRatio?: { readonly [key: string]: string | number };
}

export interface EventProps {
  readonly metadata?: ApiObjectMetadata;
  readonly involvedObject: ObjectReference;
  readonly reason?: string;
  readonly message?: string;
  readonly source?: EventSource;
  readonly firstTimestamp?: string;
  readonly lastTimestamp?: string;
  readonly count?: number;
  readonly type?: string;
  readonly eventTime?: string;
  readonly series?: EventSeries;
  readonly action?: string;
  readonly related?: ObjectReference;
  readonly reportingComponent?: string;
  readonly reportingInstance?: string;
}

export interface EventSeries {
  readonly count?: number;
  readonly lastObservedTime?: string;
}

export interface EndpointsProps {
  readonly metadata?: ApiObjectMetadata;
  readonly subsets?: readonly (EndpointSubset)[];
}

export interface EndpointSubset {
  readonly addresses?: readonly (EndpointAddress)[];
  readonly notReadyAddresses?: readonly (EndpointAddress)[];
  readonly ports?: readonly (EndpointPort)[];
}

export interface EndpointPort {
  readonly name?: string;
  readonly port: number;
  readonly protocol?: string;
  readonly appProtocol?: string;
}

export interface EndpointAddress {
  readonly ip: string;
  readonly hostname?: string;
  readonly nodeName?: string;
  readonly targetRef?: ObjectReference;
}

export interface ConfigMapProps {
  readonly metadata?: ApiObjectMetadata;
  readonly immutable?: boolean;
  readonly data?: { readonly [key: string]: string };
  readonly binaryData?: { readonly [key: string]: string };
}

export interface BindingProps {
  readonly metadata?: ApiObjectMetadata;
  readonly target: ObjectReference;
}
