import type { Difference, KubernetesObject, ObjectKey, ObjectRef } from "@slipway/objects";
import type { Conflict } from "./conflicts.ts";
import { describeSharedField, type SharedField } from "./shared-fields.ts";
import type { HandOver } from "./take-over.ts";
import type { Target } from "./target.ts";
import type { WantedClaims } from "./volume-growth.ts";

/** What applying an object does beyond its own fields, and what it cannot do. */
export interface Effects {
  /** Present if the live templates or the claims of a StatefulSet have other sizes than the input. */
  readonly claims?:
    | {
        readonly wanted: WantedClaims;
        readonly grows: boolean;
        readonly isPending: boolean;
        readonly isForbidden?: true;
      }
    | undefined;
  /** Sentences about the volumes that do not get the wanted size. @default none */
  readonly sizeNotes?: readonly string[] | undefined;
  /** Sentences about the immutable fields that keep their live values. @default none */
  readonly keptNotes?: readonly string[] | undefined;
  /** The fields that have left the input, and that stay for another manager. @default none */
  readonly sharedFields?: readonly SharedField[] | undefined;
}

/** Says what stays different from the input. */
export function notesOn({ sizeNotes = [], keptNotes = [], sharedFields = [] }: Effects): readonly string[] {
  return [...sizeNotes, ...keptNotes, ...sharedFields.map(describeSharedField)];
}

interface Update {
  readonly target: Target;
  readonly live: KubernetesObject;
  /** Empty if only the ownership of fields changes. */
  readonly differences: readonly Difference[];
  /** What is sent, after conflicts have been resolved. */
  readonly body: KubernetesObject;
  readonly force: boolean;
  /** Fields of the input that keep the values of other managers. */
  readonly left: readonly Conflict[];
  readonly handOver?: HandOver | undefined;
  /** Explains what the differences cannot show. */
  readonly remark?: string | undefined;
}

/** What will happen to one object. */
export type Change = Effects &
  (
    | {
        readonly action: "create";
        readonly target: Target;
        /** An object of this name is being deleted and has to be gone first. */
        readonly after?: KubernetesObject | undefined;
        /** Explains why the server could not fully check it beforehand. */
        readonly remark?: string | undefined;
      }
    | ({ readonly action: "change" } & Update)
    | ({
        readonly action: "adopt";
        /** Its field managers so far. */
        readonly from: readonly string[];
      } & Update)
    | {
        readonly action: "recreate";
        readonly target: Target;
        readonly live: KubernetesObject;
        /** Fields that cannot be changed, with the server's reason. */
        readonly fields: readonly string[];
        readonly consented: boolean;
        /** All that differs in the new object, including fields that could have been changed in place. */
        readonly differences?: readonly Difference[] | undefined;
      }
    | {
        readonly action: "unchanged";
        readonly target: Target;
        /** May hold metadata only. Absent if an annotation prevents the object from being created. */
        readonly live?: KubernetesObject | undefined;
        /** The fingerprint in the record has shown this, without a dry run. */
        readonly isProven?: boolean;
        /** It is a Job that has completed, and its time to live has removed it. It counts as ready. */
        readonly isComplete?: boolean;
        /** The mark that says to leave it alone. */
        readonly reason?: string;
        /** Fields of the input that stay as other managers have set them: another policy may change them. */
        readonly left?: readonly Conflict[];
        /** What is sent all the same, because a KindDefinition has to state another release. */
        readonly restated?: KubernetesObject;
        /** Whether that takes the annotation from another manager. */
        readonly force?: boolean;
      }
    | {
        readonly action: "blocked";
        readonly target: Target;
        readonly reason: string;
        /** The server has refused to create it. */
        readonly isCreation?: boolean | undefined;
        /** A suggested fix, if it is shared by many objects. */
        readonly remedy?: string | undefined;
        readonly conflicts: readonly Conflict[];
      }
  );

/** The planned action for an object that the set applied earlier but that is no longer in the input. */
export type Removal =
  | {
      readonly action: "delete";
      readonly ref: ObjectRef;
      readonly live: KubernetesObject;
      readonly reason: string;
      /** As recorded. It is deleted before them. */
      readonly dependsOn?: readonly ObjectKey[] | undefined;
    }
  /** It leaves the record. With `live` it stays in the cluster, and still has our entry in its managed fields. */
  | {
      readonly action: "forget";
      readonly ref: ObjectRef;
      readonly reason: string;
      readonly live?: KubernetesObject | undefined;
    }
  /** It stays in the record, since other members need it. */
  | { readonly action: "keep"; readonly ref: ObjectRef; readonly reason: string }
  | { readonly action: "blocked"; readonly ref: ObjectRef; readonly reason: string; readonly isForProtection?: true };

/** Whether a change writes to the cluster. */
export function isWrite(change: Change): boolean {
  return change.action !== "unchanged" && change.action !== "blocked";
}

/** Whether a definition is written only for the release that it states. Plans and counts have it as unchanged. */
export function restatesRelease(change: Change): boolean {
  return change.action === "unchanged" && change.restated !== undefined;
}

/** A message for the user about something that was changed or omitted. */
export interface Note {
  /** `Deployment/shop/web`. */
  readonly object: string;
  readonly text: string;
  /** What the change costs, if the note is about that: `Data`, `Interruptions` or `Rights`. */
  readonly topic?: string | undefined;
  /** Whether it is about a likely mistake. @default false */
  readonly isWarning?: boolean | undefined;
}
