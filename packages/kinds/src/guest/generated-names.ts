import { type ApiObject, Chart } from "@slipway/core";
import { callHost } from "./host.ts";

/**
 * The longest names that work. A StatefulSet labels its pods with its name and a hash of up to ten characters, and a
 * label has at most 63.
 */
const maxLength = { statefulSet: 52, label: 63 } as const;

/** The chart of an instance. Core generates names as cdk8s does, and a tenant's name can make them unfit for their kind. */
export class InstanceChart extends Chart {
  override generateObjectName(object: ApiObject): string {
    const usual = super.generateObjectName(object);
    const fitted = fitName(usual, `${object.apiGroup}/${object.kind}`);
    return fitted === usual || worksAs(usual, object, this.namespace ?? "") ? usual : fitted;
  }
}

/** Makes a generated name valid for its kind. The hash at the end stays, so that different constructs keep different names. */
function fitName(name: string, groupKind: string): string {
  if (groupKind.startsWith("rbac.authorization.k8s.io/")) return name;
  const isLabel = ["apps/StatefulSet", "core/Service", "core/Namespace"].includes(groupKind);
  const plain = name.replace(isLabel ? /[._]/g : /_|\.(?![a-z\d])|(?<![a-z\d])\./g, "-").replace(/^-+/, "");
  const whole = groupKind === "core/Service" ? plain.replace(/^\d/, "n$&") : plain;
  const limit = groupKind === "apps/StatefulSet" ? maxLength.statefulSet : maxLength.label;
  const hash = whole.slice(whole.lastIndexOf("-"));
  return whole.length <= limit ? whole : whole.slice(0, limit - hash.length).replace(/-+$/, "") + hash;
}

/** Whether a child has that name and works, as a StatefulSet does whose hash happens to be short. It is not renamed. */
function worksAs(name: string, object: ApiObject, home: string): boolean {
  const namespace = Reflect.get(object, "props")?.metadata?.namespace ?? home; // `metadata` is not set yet
  const live = callHost("observed", object.apiGroup === "core" ? "" : object.apiGroup, object.kind, namespace, name);
  const { replicas = 0, currentRevision = "" } = (live?.status ?? {}) as {
    replicas?: number;
    currentRevision?: string;
  };
  return (
    live !== undefined && (object.kind !== "StatefulSet" || replicas > 0 || currentRevision.length <= maxLength.label)
  );
}
