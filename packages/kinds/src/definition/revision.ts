import type { KindCode } from "./kind-definition.ts";
import type { KindRights } from "./rights.ts";

/** One version of a kind's code. It is stored as a ControllerRevision. */
export interface Revision {
  /** A name such as `webapps-3f9c0a17be`, from a hash of the code. */
  readonly name: string;
  readonly code: KindCode;
  /** The rights that the revision was published with. Only a stored revision has them, and only the present definition grants any. */
  readonly rights?: KindRights | undefined;
}

/** How many revisions are always kept. Older ones stay only while they are in use. */
export const minKeptRevisions = 10;
