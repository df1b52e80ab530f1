import { mastersGroup } from "../auth/authorization.ts";
import { unreadable } from "../cacher/unreadable.ts";
import type { ServedKind } from "../kinds/kind.ts";
import type { AdmissionStep } from "./chain.ts";
import { isExempt } from "./matching.ts";

/**
 * Refuses writes while a stored policy, binding or webhook configuration is corrupt, because nobody knows what it would have
 * refused. Administrators only get a warning, so that the server can start and they can repair it. Must run after the steps
 * that read these objects.
 */
export function refuseWhilePoliciesAreDamaged(kinds: () => readonly ServedKind[]): AdmissionStep {
  let policyKinds: readonly ServedKind[] | undefined;
  return {
    async validate({ user, warn }, review) {
      policyKinds ??= kinds().filter(({ group }) => group === "admissionregistration.k8s.io");
      const [key] = policyKinds.flatMap(({ reader }) => reader?.damagedKeys?.() ?? []);
      if (key === undefined || isExempt(review)) return;
      if (!user.groups.includes(mastersGroup)) throw unreadable(key);
      warn(unreadable(key).message);
    },
  };
}
