import { conditionOf, type KubernetesObject, protectedLabel } from "@slipway/objects";
import { request } from "../api.ts";
import { type Kind, pathOf } from "../catalog/kind.ts";

interface ProtectButtonProps {
  kind: Kind;
  object: KubernetesObject;
  isProtected: boolean;
  onDone(error?: Error): void;
}

/** Sets or removes the label with which the API server refuses to delete an instance. */
export function ProtectButton({ kind, object, isProtected, onDone }: ProtectButtonProps) {
  const { namespace = "", name, uid } = object.metadata;
  function toggle(): void {
    // With the uid, the patch fails if another instance has taken the name since.
    const body = { metadata: { uid, labels: { [protectedLabel]: isProtected ? null : "true" } } };
    const path = `${pathOf(kind, namespace, name)}?fieldManager=slipway-dashboard`;
    request("PATCH", path, { body, contentType: "application/merge-patch+json" }).then(() => onDone(), onDone);
  }
  return (
    <button type="button" class="button" onClick={toggle}>
      {isProtected ? "Remove protection" : "Protect"}
    </button>
  );
}

/** Says what could still delete a protected instance, such as the deletion of its Namespace. */
export function ProtectionGap({ object }: { object: KubernetesObject }) {
  const condition = conditionOf(object, "Protected");
  if (condition === undefined || condition.status === "True") return null;
  return (
    <p class="notice warning">
      <strong>The protection is incomplete.</strong> {condition.message}
    </p>
  );
}

export function ProtectedMark() {
  return (
    <span class="protected" title="Protected from deletion">
      <svg viewBox="0 0 12 12" width="12" height="12" aria-hidden="true">
        <path d="M4 6V3.5a2 2 0 0 1 4 0V6" fill="none" stroke="currentColor" stroke-width="1.4" />
        <rect x="2" y="5" width="8" height="6" rx="1" fill="currentColor" />
      </svg>
      <span>Protected</span>
    </span>
  );
}
