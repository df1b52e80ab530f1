/**
 * The types that Kubernetes' code works with, which are not those of its API: some refusals print them, with the names of
 * their Go fields. The format is described in packages/apiserver/src/generic/go/internal-object.ts, which reads it.
 */

const base = "k8s.io/kubernetes/pkg/apis";

/** Types that refusals print, or print a part of. */
const printed = [
  "apps.DaemonSetUpdateStrategy",
  "apps.DeploymentStrategy",
  "apps.StatefulSetUpdateStrategy",
  "batch.PodFailurePolicy",
  "batch.SuccessPolicy",
  "core.EphemeralContainer",
  "core.EventSource",
  "core.ObjectReference",
  "core.PersistentVolumeClaimSpec",
  "core.PersistentVolumeSource",
  "core.PodTemplateSpec",
  "core.ServicePort",
  "core.Taint",
  "core.Toleration",
  "core.VolumeNodeAffinity",
  "policy.PodDisruptionBudgetSpec",
  "rbac.RoleRef",
  "resource.ResourceClaimTemplateSpec",
  "storage.CSINodeDriver",
  "storage.VolumeAttachmentSpec",
];

/** By name: the Go name of each field, then `<JSON name> <type>`. */
export function packInternalTypes(source, types) {
  const packed = {};
  const left = [...printed];
  for (let name = left.pop(); name !== undefined; name = left.pop()) {
    if (packed[name] !== undefined) continue;
    const [group, type] = name.split(".");
    const json = types[`${group}.v1`][type] ?? {};
    const jsonNames = new Map(Object.keys(json).map((each) => [each.toLowerCase(), each]));
    // Some fields have a JSON name that is unlike their Go name: `CephMonitors` is `monitors`.
    const versioned = jsonNames.size === 0 ? [] : source.find(`k8s.io/api/${group}/v1`, type).fields;
    for (const field of versioned) if (!field.isEmbedded) jsonNames.set(field.goName.toLowerCase(), field.name);
    packed[name] = {};
    for (const { goName, type: goType } of fieldsOf(source, group, type)) {
      const described = describe(source, goType);
      packed[name][goName] = `${jsonNames.get(goName.toLowerCase()) ?? "-"} ${described}`;
      const inner = /[a-z]+\.[A-Z]\w*$/.exec(described)?.[0];
      if (inner !== undefined) left.push(inner);
    }
  }
  return packed;
}

/** With those of embedded structs. Metadata prints itself, by its JSON names. */
function fieldsOf(source, group, name) {
  const { fields } = source.find(`${base}/${group}`, name);
  return fields.flatMap((field) => {
    if (!field.isEmbedded) return [field];
    if (field.type.name === "TypeMeta") return [];
    if (field.type.name === "ObjectMeta") return [{ ...field, goName: "metadata" }];
    return fieldsOf(source, field.type.path.slice(base.length + 1), field.type.name);
  });
}

/** `*`, `[]` or `{}` before what may be null; then a type of ours, or the zero value of anything else. */
function describe(source, type) {
  if (type.pointer !== undefined) return `*${describe(source, type.pointer).replace(/^[*[\]{}]+/, "")}`;
  if (type.list !== undefined) return `[]${describe(source, type.list).replace(/^[*[\]{}]+/, "")}`;
  if (type.map !== undefined) return "{}";
  if (type.scalar !== undefined) {
    if (type.scalar === "bytes") return "[]";
    return type.scalar === "string" ? '""' : type.scalar === "bool" ? "false" : "0";
  }
  const declared = source.find(type.path, type.name);
  if (declared === undefined) return '""';
  if (declared.alias !== undefined) return describe(source, declared.alias);
  if (type.path.startsWith(base)) return `${type.path.slice(base.length + 1)}.${type.name}`;
  return { IntOrString: "0", Quantity: '"0"' }[type.name] ?? "null";
}
