import { dns1123Label, objectAt, textAt, textsAt, valueAt } from "@slipway/objects";
import {
  all,
  between,
  type Check,
  inside,
  invalidValue,
  missing,
  named,
  namedIfSet,
  namedRequired,
  numberIs,
  oneOf,
  required,
  unsupported,
  when,
} from "../checks.ts";

/** In-tree volume types for storage systems, most of which CSI drivers have replaced. */

const requires = (...names: readonly string[]): Check => all(...names.map((name) => required(name)));

const partition = numberIs(
  "partition",
  (number) => number >= 0 && number <= 255,
  "must be between 1 and 255, inclusive",
);

const azureDiskUri: Check = (disk, at) => {
  const uri = textAt(disk, "diskURI");
  const form =
    disk.kind === "Managed"
      ? "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}"
      : "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd";
  return uri.startsWith(form.slice(0, form.indexOf("{"))) ? [] : [unsupported(`${at}.diskURI`, uri, [form])];
};

const fibreChannel: Check = (source, at) => {
  const field = `${at}.targetWWNs`;
  const targets = textsAt(source, "targetWWNs");
  const hasIds = textsAt(source, "wwids").length > 0;
  if (targets.length === 0)
    return hasIds ? [] : [missing(field, "must specify either targetWWNs or wwids, but not both")];
  return [
    ...(hasIds ? [invalidValue(field, targets, "targetWWNs and wwids can not be specified simultaneously")] : []),
    ...(valueAt(source, "lun") === undefined
      ? [missing(`${at}.lun`, "lun is required if targetWWNs is specified")]
      : []),
    ...between("lun", 0, 255)(source, at),
  ];
};

const flexOptions: Check = (source, at) =>
  Object.keys(objectAt(source, "options"))
    .filter((key) => /^(?:[^/]*\.)?(?:kubernetes|k8s)\.io(?:\/|$)/i.test(key))
    .map((key) => invalidValue(`${at}.options[${key}]`, key, "kubernetes.io and k8s.io namespaces are reserved"));

const flockerDataset: Check = ({ datasetName, datasetUUID }, at) => {
  if (datasetName && datasetUUID)
    return [invalidValue(at, "resource", "datasetName and datasetUUID can not be specified simultaneously")];
  return datasetName || datasetUUID ? [] : [missing(at, "one of datasetName and datasetUUID is required")];
};

const iscsiNameFormats: Readonly<Record<string, RegExp>> = {
  iqn: /^iqn\.\d{4}-\d\d\.[a-z\d.-]+:[^\s$&*,;|]+$/i,
  eui: /^eui.[a-z\d]{16}$/i,
  naa: /^naa.[a-z\d]{32}$/i,
};

/** @param hint is appended to the error for a name with an unknown prefix */
function iscsi(hint: string): Check {
  const iscsiName = (name: string): string[] => {
    const format = iscsiNameFormats[name.slice(0, 3)];
    return format?.test(name) ? [] : [`must be valid format${format === undefined ? hint : ""}`];
  };
  return all(
    required("targetPortal"),
    namedRequired("iqn", iscsiName),
    between("lun", 0, 255),
    ({ chapAuthDiscovery, chapAuthSession, secretRef }, at) =>
      (chapAuthDiscovery || chapAuthSession) && !secretRef ? [missing(`${at}.secretRef`)] : [],
    // Kubernetes reports this field in lower case.
    ({ initiatorName }, at) => namedIfSet("initiatorname", iscsiName)({ initiatorname: initiatorName }, at),
  );
}

const hostAndPort = /^(?:\[[^[\]]*\]|[^:[\]]*):[^:[\]]*$/;
const registryFormat = "must be a host:port pair or multiple pairs separated by commas";
const quobyteRegistry = (pairs: string): string[] =>
  pairs.split(",").every((pair) => hostAndPort.test(pair)) ? [] : [registryFormat];

const secretName = inside("secretRef", required("name"));
const secretNamespace = inside("secretRef", required("namespace"));
const azureFile = requires("secretName", "shareName");
const cinder = all(required("volumeID"), secretName);
const glusterfs = requires("endpoints", "path");
const storageos = all(namedRequired("volumeName", dns1123Label), named("volumeNamespace", dns1123Label), secretName);

export const legacySources: Readonly<Record<string, Check>> = {
  awsElasticBlockStore: all(required("volumeID"), partition),
  azureDisk: all(
    requires("diskName", "diskURI"),
    oneOf("cachingMode", ["None", "ReadOnly", "ReadWrite"]),
    oneOf("kind", ["Dedicated", "Managed", "Shared"]),
    azureDiskUri,
  ),
  azureFile,
  cephfs: required("monitors"),
  cinder,
  fc: fibreChannel,
  flexVolume: all(required("driver"), flexOptions),
  flocker: all(
    flockerDataset,
    named("datasetName", (name) => (name.includes("/") ? ["must not contain '/'"] : [])),
  ),
  gcePersistentDisk: all(required("pdName"), partition),
  glusterfs,
  iscsi: iscsi(" starting with iqn, eui, or naa"),
  photonPersistentDisk: required("pdID"),
  portworxVolume: required("volumeID"),
  quobyte: all(required("registry", registryFormat), named("registry", quobyteRegistry), required("volume")),
  rbd: requires("monitors", "image"),
  scaleIO: requires("gateway", "system", "volumeName"),
  storageos,
  vsphereVolume: required("volumePath"),
};

/** The sources that have other checks in a PersistentVolume than in a pod. */
export const legacyPersistentSources: Readonly<Record<string, Check>> = {
  azureFile: all(
    azureFile,
    when((source) => source.secretNamespace === "", required("secretNamespace")),
  ),
  cinder: all(cinder, secretNamespace),
  glusterfs: all(glusterfs, namedIfSet("endpointsNamespace", dns1123Label)),
  iscsi: all(iscsi(""), secretName),
  storageos: all(storageos, secretNamespace),
};
