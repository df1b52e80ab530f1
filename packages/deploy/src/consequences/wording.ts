/** The topic of each consequence in a plan, and the words for it. */
import { formatReference, type ObjectRef } from "@slipway/objects";
import { listFirst } from "@slipway/objects/internal";
import type { Consequence, ImageStep } from "./consequence.ts";

export type Topic = "Data" | "Credentials" | "Interruptions" | "Deletions" | "Replacements" | "Restarts" | "Rights";

interface Row<Found> {
  readonly topic: Topic;
  /** Follows the name of the object that the consequence is about. @default the topic says all */
  readonly says?: (consequence: Found) => string;
}

export const shortName = (ref: ObjectRef): string => formatReference({ ...ref, namespace: "" });

export const imageSteps: Readonly<Record<ImageStep, string>> = {
  repository: "an image of another repository",
  major: "another major version",
  both: "another major version from another repository",
  unknown: "what may be another major version",
};

const rows: { readonly [Reason in Consequence["reason"]]: Row<Consequence & { readonly reason: Reason }> } = {
  ClaimUnmounted: {
    topic: "Data",
    says: ({ mount: { workload, paths } }) =>
      `its data would no longer be mounted by ${workload.kind}/${workload.metadata.name}, which has it at ${paths[0]}`,
  },
  ClaimCovered: {
    topic: "Data",
    says: (it) => `${it.container} would find the claim ${it.by} at ${it.path}, in place of this data`,
  },
  ClaimHidden: {
    topic: "Data",
    says: (it) => `the volume ${it.by}, which is no claim, would cover its data at ${it.path} in ${it.container}`,
  },
  ClaimMoved: {
    topic: "Data",
    says: (it) =>
      it.to.length === 0
        ? `${it.container} would no longer have its data at ${it.path}`
        : `its data moves from ${it.path} to ${it.to.join(", ")}, so ${it.container} may not find it`,
  },
  SubPathChanged: {
    topic: "Data",
    says: (it) =>
      `its subPath at ${it.path} goes from ${JSON.stringify(it.from)} to ${JSON.stringify(it.to)}, so ${it.container} may not find its data`,
  },
  DataPathChanged: {
    topic: "Data",
    says: (it) => `${it.setting} goes from ${it.path} to ${it.to}, so ${it.container} may not find its data`,
  },
  DataFolderChanged: {
    topic: "Data",
    says: ({ setting, path, to, container, isOnNoClaim }) => {
      const change = path === to ? `stays ${to}` : `goes from ${path} to ${to}`;
      if (isOnNoClaim)
        return `${setting} ${change}, which would be on no claim, so ${container} would not find its data`;
      return `${setting} ${change}${path === to ? ", where something else gets mounted" : ""}, so ${container} may not find its data`;
    },
  },
  ClaimsScaledAway: {
    topic: "Data",
    says: ({ claims, from, to }) =>
      `${from === to ? "with other ordinals" : `at ${to} of ${from} replicas`}, its retention policy deletes the claim ${listClaims(claims)}`,
  },
  ImageChanged: {
    topic: "Data",
    says: ({ from, to, step, claims }) =>
      `${from} becomes ${to}, so ${imageSteps[step]} gets the data of the claim ${listClaims(claims)}`,
  },
  RetentionShortened: {
    topic: "Data",
    says: ({ policies }) =>
      `from now on its claims are deleted when it is ${policies.map((when) => (when === "whenScaled" ? "scaled down" : "deleted")).join(" or ")}`,
  },
  DataDeleted: { topic: "Data", says: ({ data }) => `it is deleted with its data (${data})` },
  DataLeftBehind: { topic: "Data", says: ({ data }) => `it is deleted, and its data is left behind (${data})` },
  NamespaceAbandoned: {
    topic: "Data",
    says: ({ claims }) =>
      `it is left behind with ${claims.length > 0 ? `the claim ${listClaims(claims)}` : "whatever claims it has"}`,
  },
  SecretDropped: {
    topic: "Credentials",
    says: ({ key }) => `it loses the value of secret(${JSON.stringify(key)}), which then reaches no child`,
  },
  SecretIgnored: {
    topic: "Credentials",
    says: ({ key }) => `it loses the value of secret(${JSON.stringify(key)}), which render still asks for`,
  },
  SecretUnread: {
    topic: "Credentials",
    says: ({ key, container, place }) =>
      `its container ${container} would no longer get the value of secret(${JSON.stringify(key)}) in ${place}`,
  },
  ClaimContested: {
    topic: "Interruptions",
    says: ({ workloads, isSurge }) =>
      isSurge
        ? `only one node can mount it, and ${workloads.map(shortName)} starts a new pod before it stops the old one, so an update may hang. The strategy Recreate avoids that`
        : `only one node can mount it, and several pods of ${listFirst(workloads.map(shortName), 3)} would want it`,
  },
  ServiceCutOff: { topic: "Interruptions", says: ({ fact }) => fact },
  ServiceInDoubt: { topic: "Interruptions", says: ({ fact }) => fact },
  ServiceInterrupted: {
    topic: "Interruptions",
    says: ({ fact }) => `it has no ready endpoint for a while, because ${fact}`,
  },
  ReadinessProbeLost: {
    topic: "Interruptions",
    says: ({ container }) =>
      `it loses the readiness probe of its container ${container}, so new pods get requests before they can answer`,
  },
  ReplicasLost: {
    topic: "Interruptions",
    says: ({ from }) => `it no longer sets replicas, and has no autoscaler, so it goes from ${from} pods to 1`,
  },
  Deleted: { topic: "Deletions" },
  Replaced: { topic: "Replacements", says: ({ ref }) => `it ${describeReplacement(ref)}` },
  Restarted: { topic: "Restarts" },
  RightsChanged: {
    topic: "Rights",
    says: ({ isNew, gains }) =>
      gains.length === 0
        ? `it ${isNew ? "is new" : "changes"}`
        : `it ${isNew ? "is new, and" : "now"} allows ${listFirst(gains, 3, { separator: "; " })}`,
  },
};

/** `text` follows the name of the consequence's object, and may be empty. */
export function describeConsequence(consequence: Consequence): { readonly topic: Topic; readonly text: string } {
  const { topic, says }: Row<never> = rows[consequence.reason];
  return { topic, text: says?.(consequence as never) ?? "" }; // it has this row's facts
}

export function describeReplacement({ kind }: ObjectRef): string {
  if (kind === "Job") return "runs again";
  return /^(?:Deployment|\w+Set|Service|Pod)$/.test(kind) ? "is replaced, which interrupts service" : "is recreated";
}

export function listClaims(claims: readonly ObjectRef[]): string {
  return listFirst(
    claims.map(({ name }) => name),
    5,
  );
}
