import { readdir, readFile } from "node:fs/promises";
import { byCodeUnit, type KubernetesObject, SlipwayError } from "@slipway/objects";
import { readYaml } from "@slipway/objects/yaml";

/** Resolves correctly from both the sources and the build output. */
const folder = new URL("../../crds/", import.meta.url);
/** Definitions with a reduced version of the upstream schema. They should not be installed in a real cluster. */
const embeddedOnly = new URL("embedded/", folder);

/**
 * The CustomResourceDefinitions of the kinds that applications stand on: ApplicationDefinition and WorkloadMonitor of
 * Cozystack, HelmRelease of Flux, CiliumNetworkPolicy of Cilium. In a real cluster they are installed by those projects.
 *
 * @throws {SlipwayError} `READ_FAILED` when a file of this package is missing or damaged.
 */
export async function readCustomResourceDefinitions(): Promise<KubernetesObject[]> {
  try {
    return (await Promise.all([folder, embeddedOnly].map(readFolder))).flat();
  } catch (cause) {
    throw new SlipwayError(`${folder.pathname}: cannot be read. Install the package again.`, {
      code: "READ_FAILED",
      cause,
    });
  }
}

async function readFolder(of: URL): Promise<KubernetesObject[]> {
  const names = (await readdir(of)).filter((name) => name.endsWith(".yaml")).sort(byCodeUnit);
  return Promise.all(
    names.map(async (name) => {
      const text = await readFile(new URL(name, of), "utf8");
      return readYaml(text, { source: name }) as KubernetesObject;
    }),
  );
}
