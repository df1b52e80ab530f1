/** Velero and its S3 plugin in pods, with the testbed's object store. They must run only inside a node's unlinked network. */
import { cp, readFile } from "node:fs/promises";
import { join } from "node:path";
import { repository } from "./artifacts.ts";
import { keyOf, objectStoreEndpoint } from "./cloudnative-pg/object-store.ts";
import { ensureArchive } from "./images/archive.ts";
import { busyboxLayer } from "./images/layers.ts";
import type { RealNode } from "./node/node.ts";
import { ensureDebianTools } from "./node/tools.ts";
import { ensurePrograms } from "./program-cache.ts";

export const veleroPrograms = ["velero", "velero-restore-helper", "velero-plugin-for-aws"] as const;
/** The object store needs a key and a folder for this tenant. */
export const veleroTenant = "velero";

const [serverImage, pluginImage] = ["images.test/velero:1", "images.test/velero-plugin-for-aws:1"];
/** Where a key fails, Amazon's library would ask a metadata server for another. */
const noMetadata = "AWS_EC2_METADATA_DISABLED=true";

async function ensureVeleroImages(): Promise<string> {
  const [debian, programs] = await Promise.all([ensureDebianTools(), ensurePrograms(veleroPrograms)]);
  const recipe = await readFile(join(repository, "testbed/src/velero.ts"));
  return ensureArchive("velero", [debian.root, ...Object.values(programs), recipe], async (folder) => {
    const layer = await busyboxLayer(join(folder, "velero"), debian);
    for (const name of veleroPrograms) await cp(programs[name], join(layer, name));
    const config = { User: "1000:1000", Env: ["PATH=/bin", "HOME=/tmp", noMetadata] };
    const Entrypoint = ["cp", "/velero-plugin-for-aws", "/target"];
    return [
      { name: serverImage, layers: [layer], config },
      { name: pluginImage, layers: [layer], config: { ...config, Entrypoint } },
    ];
  });
}

/** Installs Velero with its node agent, and resolves to a function that runs a script on the node with `velero` on the PATH. */
export async function installVelero(node: RealNode): Promise<(script: string) => Promise<string>> {
  await node.loadImages(await ensureVeleroImages());
  const { velero } = await ensurePrograms(["velero"]);
  const run = (script: string, input?: string): Promise<string> =>
    node.run(["env", noMetadata, "sh", "-ec", `PATH=$(dirname "$0"):$PATH\n${script}`, velero], { input });
  const key = Object.entries(keyOf(veleroTenant)).map(([name, value]) => `${name.toLowerCase()}=${value}`);
  const flags = [
    `--image=${serverImage} --plugins=${pluginImage} --use-node-agent --use-volume-snapshots=false`,
    `--provider=aws --bucket=backups --prefix=${veleroTenant} --secret-file=/run/velero-key`,
    `--backup-location-config=region=minio,s3ForcePathStyle=true,s3Url=${objectStoreEndpoint}`,
    "--velero-pod-cpu-request=0 --velero-pod-cpu-limit=0 --wait",
  ];
  await run(`cat >/run/velero-key; velero install ${flags.join(" ")}`, ["[default]", ...key].join("\n"));
  return run;
}
