import { readdir, stat } from "node:fs/promises";
import { join, resolve } from "node:path";
import { type KubernetesObject, SlipwayError } from "@slipway/objects";
import { readTextFile } from "@slipway/objects/node";
import { readManifests } from "@slipway/objects/yaml";

/** The objects of a YAML file, or of all such files in a folder. */
export async function readObjects(path: string): Promise<readonly KubernetesObject[]> {
  const isFolder = (
    await stat(path).catch((cause: unknown) => {
      throw new SlipwayError(
        `${resolve(path)}: the definitions cannot be read. Paths are relative to the working directory.`,
        { code: "READ_FAILED", cause },
      );
    })
  ).isDirectory();
  const names = isFolder ? (await readdir(path)).filter((name) => /\.ya?ml$/.test(name)).toSorted() : [""];
  const read = names.map(async (name) => {
    const file = join(path, name);
    return readManifests(await readTextFile(file), { source: file }).map(({ object }) => object as KubernetesObject);
  });
  return (await Promise.all(read)).flat();
}
