/** What the simulated kind renders. The controller gets these objects, and the invariants expect them. */

import { type Disk, diskOf, diskSetOf } from "./disks.ts";

/** The sorts of reads on which a store can depend. A store is a StatefulSet that holds data. */
export const storeGates = ["labels", "annotations", "lookup", "list", "observed"] as const;
/** Something outside the spec that the render reads. It is open or closed. */
export type Gate = (typeof storeGates)[number] | "need";
export const closedMark = "closed";

export interface Spec extends Disk {
  readonly image: string;
  readonly replicas: number;
  readonly note?: string;
  readonly volume?: boolean;
  readonly extra?: boolean;
  readonly migration?: string;
  /** A later schema adds it. */
  readonly port?: number;
  readonly store?: boolean;
  /** The size of the store. @default 1 */
  readonly gigabytes?: number;
  /** The store is rendered only while this is open. */
  readonly gate?: Gate;
  /** Whether the store is the child of a nested Vault. */
  readonly nested?: boolean;
  /** Whether the store is marked `slipway/prune`. */
  readonly disposable?: boolean;
  /** Whether the render waits while the gate `need` is closed. */
  readonly needs?: boolean;
  /** Only a Vault has it. */
  readonly tier?: string;
}

/** Each config is a revision. */
export interface Config {
  readonly release: number;
  readonly flaw?: "throws" | "crashes" | "crashes later" | "drops children";
  /** The name of the instances that have the flaw. @default all */
  readonly only?: string;
  readonly hasPort?: boolean;
  readonly hasTier?: boolean;
  readonly disk?: Disk;
  readonly statusField?: string;
}

export const brokenImage = "broken";
/** Its pods are ready for a moment, and then as broken as the others. */
export const shortLivedImage = `${brokenImage}-later`;
export const fatalNote = "throw";
export const defaultPort = 8080;
/** This release stands for an earlier bundle, which cannot say what it has read. */
export const silentRelease = 2;

export const vaultStoreOf = (name: string) => `${name}-vault`;

/** The name of the store that a spec asks for. */
export const storeOf = (name: string, { store, nested }: Partial<Spec>) =>
  store ? (nested ? vaultStoreOf(name) : name) : undefined;

export const childrenOfVault = (name: string, spec: Partial<Spec>) => [
  ...(spec.store ? [statefulSet(vaultStoreOf(name), spec)] : []),
  ...(spec.shards ? [diskSetOf(name, spec, claimOf(1))] : []),
];

export const claimOf = (gigabytes: number) => ({
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: `${gigabytes}Gi` } },
});

function statefulSet(name: string, { disposable, gigabytes = 1, tier = "1" }: Partial<Spec>) {
  const labels = { store: name };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name, ...(disposable && { annotations: { "slipway/prune": "true" } }) },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "db", image: `db:${tier}` }] } },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimOf(gigabytes) }],
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
    },
  };
}

export const flawOf = (name: string, { flaw, only = name }: Config) => (only === name ? flaw : undefined);

/** A text that differs between two revisions if they give an App other children. */
export function renderedBy(config: Config, name: string, spec: Partial<Spec> = {}): string {
  if (flawOf(name, config) === "throws") return "throws";
  return JSON.stringify(childrenOf(name, { image: "", replicas: 1, ...spec, note: "" }, config, ""));
}

/** The observed ConfigMap comes first. The Deployment comes last, and waits for the Job. */
export function childrenOf(name: string, spec: Spec, config: Config, password: string, isOpen = true) {
  const flaw = flawOf(name, config);
  if (flaw === "throws" || spec.note === fatalNote) throw new Error(`release ${config.release} cannot render ${name}`);
  const child = (apiVersion: string, kind: string, rest: object) => ({ apiVersion, kind, metadata: { name }, ...rest });
  const keeps = flaw !== "drops children";
  const release = String(config.release);
  const store = spec.store === true && isOpen && keeps;
  const disk = diskOf(spec, config.disk);
  const port = config.hasPort && { port: String(spec.port) };
  const labels = { app: name };
  const web = {
    name: "web",
    image: flaw === "crashes" ? brokenImage : flaw === "crashes later" ? shortLivedImage : spec.image,
    env: [{ name: "RELEASE", value: release }],
    envFrom: [{ secretRef: { name } }],
  };
  return [
    child("v1", "ConfigMap", { data: { release, ...port, ...(spec.note && { note: spec.note }) } }),
    child("v1", "Secret", { data: { password: btoa(password) } }),
    spec.extra && keeps && child("v1", "ConfigMap", { metadata: { name: `${name}-extra` }, data: { release } }),
    spec.volume && keeps && child("v1", "PersistentVolumeClaim", { spec: claimOf(1) }),
    spec.nested
      ? child("acme.example/v1", "Vault", {
          spec: {
            store,
            disposable: spec.disposable === true,
            ...(spec.gigabytes && { gigabytes: spec.gigabytes }),
            ...(config.hasTier && { tier: "2" }),
            ...disk,
          },
        })
      : store && statefulSet(name, spec),
    !spec.nested && disk && diskSetOf(name, disk, claimOf(1)),
    spec.migration &&
      child("batch/v1", "Job", {
        metadata: { name, annotations: { "slipway/replace-on-change": "true" } },
        spec: { template: { spec: { restartPolicy: "Never", containers: [{ name: "job", image: spec.migration }] } } },
      }),
    child("apps/v1", "Deployment", {
      spec: {
        replicas: spec.replicas,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: { containers: [web] } },
      },
    }),
  ].filter((each) => typeof each === "object");
}
