import { type JsonObject, jsonEquals, textAt } from "@slipway/objects";
import { maskCredentials } from "@slipway/objects/secrets";
import type { VNode } from "preact";
import { FormDialog } from "../shell/form-dialog.tsx";
import { Copy } from "../shell/parts.tsx";
import { toYaml } from "./yaml-text.ts";

interface ManifestDialogProps {
  readonly manifest: JsonObject;
  readonly onClose: () => void;
}

export function ManifestDialog({ manifest, onClose }: ManifestDialogProps): VNode {
  const file = `${textAt(manifest, "metadata", "name")}.yaml`;
  const [text, masked] = [toYaml(manifest), maskCredentials(manifest)];
  const download = async (): Promise<void> => {
    const href = `data:application/yaml;charset=utf-8,${encodeURIComponent(text)}`;
    Object.assign(document.createElement("a"), { href, download: file }).click();
  };
  return (
    <FormDialog title={file} verb="Download" onSubmit={download} onClose={onClose}>
      <p>Commit this file to Git, or apply it with kubectl. The cluster has neither checked nor saved it.</p>
      {!jsonEquals(masked, manifest) && (
        <p class="notice warning" role="alert">
          Credentials are hidden here, but the file and the copy have them in plain text. Keep them out of Git.
        </p>
      )}
      <div class="order-manifest">
        <pre>{toYaml(masked)}</pre>
        <Copy text={text} label="the manifest" />
      </div>
    </FormDialog>
  );
}
