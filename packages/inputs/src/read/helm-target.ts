import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { formatHelmTarget, HELM_TARGET_VARIABLE, type HelmTarget } from "@slipway/core/internal";
import { readRecord } from "@slipway/deploy/internal";
import { kubernetesVersion } from "@slipway/objects/internal";
import type { InputHost } from "../host.ts";
import type { InputOptions } from "./options.ts";

/** Without a cluster, charts are rendered for the version of Kubernetes that objects are validated against. */
export async function helmTargetOf(options: InputOptions, host: InputHost): Promise<HelmTarget> {
  const { target, adopts = false } = options;
  const kubeVersion = kubernetesVersion.slice("v".length);
  if (target === undefined) return { namespace: options.set?.namespace ?? "default", kubeVersion };
  const { client, set, connection } = target;
  const request = { signal: host.interrupted };
  const [kinds, { record, hooks }] = await Promise.all([client.kinds(request), readRecord(client, set, request)]);
  const apiVersions = kinds.flatMap(({ group, version, kind }) => {
    const apiVersion = group === "" ? version : `${group}/${version}`;
    return [apiVersion, `${apiVersion}/${kind}`];
  });
  // A program may run in another folder.
  const files = connection.kubeconfig
    ? [connection.kubeconfig]
    : (host.env.KUBECONFIG ?? "").split(delimiter).filter(Boolean);
  return {
    namespace: set.namespace,
    kubeVersion,
    cluster: {
      kubeconfig: files.map((file) => resolve(file)).join(delimiter) || undefined,
      context: connection.context,
      apiVersions: [...new Set(apiVersions)],
      resources: kinds.map(({ resource, group }) => `${resource}.${group}`),
      // A first run that has failed records objects that it never created.
      members: [...record.values()].flatMap(({ ref, uid }) => (uid === "" ? [] : `${ref.kind}/${ref.name}`)),
      owedEvents: hooks?.owed,
      adopts,
    },
  };
}

/** What every system takes. A longer target is passed in a file. */
const maxVariableLength = 30_000;

/** Calls `run` with the variables that tell the `Helm` constructs of a program what to render for. */
export async function withHelmTarget<Result>(
  options: InputOptions,
  host: InputHost,
  run: (env: Readonly<Record<string, string>>) => Promise<Result>,
): Promise<Result> {
  const text = formatHelmTarget(await helmTargetOf(options, host));
  if (text.length <= maxVariableLength) return run({ [HELM_TARGET_VARIABLE]: text }); // a pod may have nowhere to write
  const folder = await mkdtemp(join(tmpdir(), "slipway-target-"));
  try {
    const file = join(folder, "target.json");
    await writeFile(file, text);
    return await run({ [HELM_TARGET_VARIABLE]: file });
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
