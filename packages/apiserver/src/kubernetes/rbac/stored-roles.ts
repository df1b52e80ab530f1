import type { ObjectChange } from "@slipway/objects";
import { type Authorizer, mastersGroup } from "../../generic/auth/authorization.ts";
import { RoleIndex } from "../../generic/auth/rbac.ts";
import type { ObjectReader } from "../../generic/kinds/objects.ts";

/** The roles and bindings that are stored in a cluster. */
export interface StoredRoles {
  /** The RBAC authorizer. Members of `system:masters` are always allowed, even if the roles cannot be read. */
  readonly authorize: Authorizer;
  /** Returns the current roles. A change takes effect by the time its write is acknowledged. */
  index(): Promise<RoleIndex>;
}

/** @param readers returns the readers for the four RBAC kinds; called on the first decision */
export function storedRoles(readers: () => readonly ObjectReader[]): StoredRoles {
  let present: RoleIndex | undefined;
  let filling: Promise<RoleIndex> | undefined;
  const index = (): Promise<RoleIndex> => {
    filling ??= fillIndex(readers()).catch((error: unknown) => {
      filling = undefined;
      throw error;
    });
    return filling;
  };
  return {
    index,
    authorize(user, access) {
      if (user.groups.includes(mastersGroup)) return { allowed: true };
      if (present !== undefined) return present.decide(user, access);
      return index().then((filled) => {
        present = filled;
        return filled.decide(user, access);
      });
    },
  };
}

async function fillIndex(readers: readonly ObjectReader[]): Promise<RoleIndex> {
  const index = new RoleIndex();
  for (const reader of readers) {
    let early: ObjectChange[] | undefined = [];
    const apply = ({ object, before }: ObjectChange): void => {
      if (object !== undefined) index.put(object);
      else if (before !== undefined) index.remove(before);
    };
    const followed = await reader.follow?.((change) => {
      if (early === undefined) apply(change);
      else early.push(change);
    });
    for (const object of followed?.objects ?? []) index.put(object);
    early.forEach(apply);
    early = undefined;
  }
  return index;
}
