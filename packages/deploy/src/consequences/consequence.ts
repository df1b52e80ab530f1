/** What a change costs, as values. `wording.ts` has a row for each reason. */
import type { KubernetesObject, ObjectKey, ObjectRef } from "@slipway/objects";
import type { Change } from "../model/change.ts";
import type { Mount } from "./mounts.ts";

/** The children of one parent, or the members of one set, before and after a change. */
export interface Comparison {
  /** The live objects, whole. */
  readonly before: readonly KubernetesObject[];
  /** The wanted objects, and those that stay although they are not wanted. */
  readonly after: readonly KubernetesObject[];
  /** Applies the objects. A volume that a webhook or somebody else has added stays. */
  readonly manager: string;
  /** What the dry runs have found. @default only what the objects themselves show is compared */
  readonly changes?: readonly Change[] | undefined;
  /** @default none */
  readonly deletions?: readonly Deletion[] | undefined;
  /** The generated values, by key. @default none */
  readonly secrets?: Readonly<Record<string, string>> | undefined;
  /** The claims that may hold data. One that cannot be read maps to `undefined`. @default any claim may, with any access mode */
  readonly claims?: ReadonlyMap<ObjectKey, KubernetesObject | undefined> | undefined;
  /** The active pods beside the Services. @default a Service that matches no wanted workload is in doubt */
  readonly pods?: readonly KubernetesObject[] | undefined;
  /** Whether the claims come from a backup, and so hold data even before they are bound. @default false */
  readonly isRestored?: boolean | undefined;
}

interface Deletion {
  readonly ref: ObjectRef;
  /** Why it holds data, if it does. */
  readonly data?: string | undefined;
  /** Whether that data outlives it. @default false */
  readonly retainsData?: boolean | undefined;
  /** Whether it is deleted before the wanted objects are ready. @default false */
  readonly goesFirst?: boolean | undefined;
}

/** Where a container has a folder. */
interface Place {
  /** As it was before. */
  readonly mount: Mount;
  /** As in `the container web of Deployment/shop`, under the names that both have afterwards. */
  readonly container: string;
  readonly path: string;
}

/** What differs between two images. `unknown`: only one of their tags names a version. */
export type ImageStep = "repository" | "major" | "both" | "unknown";

/** `ref` is the object that the consequence is about: a claim for those of mounts, and otherwise a child. */
export type Consequence = { readonly ref: ObjectRef } & (
  | { readonly reason: "ClaimUnmounted"; readonly mount: Mount }
  /** `by` names the other claim, which now serves `path`. */
  | ({ readonly reason: "ClaimCovered"; readonly by: string } & Place)
  /** `by` names the volume that is no claim. */
  | ({ readonly reason: "ClaimHidden"; readonly by: string } & Place)
  /** `to` has the paths at which the container now has the claim. */
  | ({ readonly reason: "ClaimMoved"; readonly to: readonly string[] } & Place)
  | ({ readonly reason: "SubPathChanged"; readonly from: string; readonly to: string } & Place)
  /** `setting` names the variable or option that had `path`, and now has `to`. `DataFolderChanged`: it is known to say where the data is. */
  | ({
      readonly reason: "DataPathChanged" | "DataFolderChanged";
      readonly setting: string;
      readonly to: string;
      /** Whether no claim is mounted at `to` or above it. @default false */
      readonly isOnNoClaim?: boolean;
    } & Place)
  | {
      readonly reason: "ClaimsScaledAway";
      readonly claims: readonly ObjectRef[];
      readonly from: number;
      readonly to: number;
    }
  | {
      readonly reason: "ImageChanged";
      readonly claims: readonly ObjectRef[];
      readonly from: string;
      readonly to: string;
      readonly step: ImageStep;
    }
  | { readonly reason: "RetentionShortened"; readonly policies: readonly string[] }
  | { readonly reason: "DataDeleted" | "DataLeftBehind"; readonly data: string }
  /** `SecretIgnored`: the code still asks for it. Only another render can tell that from `SecretDropped`. */
  | {
      readonly reason: "SecretDropped" | "SecretIgnored";
      readonly key: string;
      /** On the way back from a release: whether that has added the value, and replaced none. */
      readonly wasOnlyAdded?: boolean | undefined;
    }
  /** A child still has the value, but a container of this workload no longer gets it. `place` names a variable, an option or a file. */
  | { readonly reason: "SecretUnread"; readonly key: string; readonly container: string; readonly place: string }
  /** `workloads` has one entry if the pods are those of one workload. `isSurge`: only an update makes a second pod. */
  | { readonly reason: "ClaimContested"; readonly workloads: readonly ObjectRef[]; readonly isSurge: boolean }
  /** `ServiceInDoubt`: a container may listen on a port that it does not declare, or an operator may add the pods. */
  | { readonly reason: "ServiceCutOff" | "ServiceInDoubt"; readonly fact: string }
  /** The Service has no ready endpoint until the change is complete. */
  | { readonly reason: "ServiceInterrupted"; readonly fact: string }
  /** The workload is behind a Service. `container` has the name that it had before. */
  | { readonly reason: "ReadinessProbeLost"; readonly container: string }
  /** The workload is behind a Service, and falls to the default of one pod. */
  | { readonly reason: "ReplicasLost"; readonly from: number }
  /** The Namespace is no longer wanted. `claims` is empty if they may not be listed. */
  | { readonly reason: "NamespaceAbandoned"; readonly claims: readonly ObjectRef[] }
  | { readonly reason: "Deleted" | "Replaced" | "Restarted" }
  | { readonly reason: "RightsChanged"; readonly isNew: boolean; readonly gains: readonly string[] }
);
