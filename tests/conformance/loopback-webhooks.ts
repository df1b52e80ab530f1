import { type ChildProcess, spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "@slipway/deploy/node";
import type { JsonObject, KubeClient, KubernetesObject } from "@slipway/objects";
import { objectAt, objectsAt, textAt, textsAt } from "@slipway/objects";
import { followObjects } from "@slipway/objects/cluster";

const core = (kind: string) => ({ group: "", version: "v1", kind });
const callers = [
  { group: "admissionregistration.k8s.io", version: "v1", kind: "ValidatingWebhookConfiguration" },
  { group: "admissionregistration.k8s.io", version: "v1", kind: "MutatingWebhookConfiguration" },
  { group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition" },
];

/**
 * Specs deploy their webhooks as pods, which do not run here. Once a spec registers a webhook, this starts the same server
 * on loopback, with the arguments and the certificate of the pod, and points the Service at it. All specs use the same
 * port, so each server gets its own address in 127.0.0.0/8; that needs Linux.
 */
export async function serveWebhooks(program: string, kubeconfig: string): Promise<AsyncDisposable> {
  const client = await connect({ kubeconfig, env: {} });
  const stop = new AbortController();
  const onError = (error: unknown): undefined => void process.stderr.write(`webhooks on loopback: ${error}\n`);
  const servers = new Map<string, Promise<ChildProcess | undefined>>();
  const changed = (caller: KubernetesObject): void => {
    for (const webhook of [...objectsAt(caller, "webhooks"), objectAt(caller, "spec", "conversion", "webhook")]) {
      const service = objectAt(webhook, "clientConfig", "service");
      const namespace = textAt(service, "namespace");
      if (namespace !== "" && !servers.has(namespace))
        servers.set(namespace, serve(program, client, service).catch(onError));
    }
  };
  const following = callers.map((kind) =>
    followObjects(client, kind, { changed, deleted: () => {} }, { signal: stop.signal, onError }),
  );
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await Promise.all(following);
      for (const server of servers.values()) (await server)?.kill();
      await client[Symbol.asyncDispose]();
    },
  };
}

async function serve(program: string, client: KubeClient, service: JsonObject): Promise<ChildProcess | undefined> {
  const namespace = textAt(service, "namespace");
  const argsOf = (pod: KubernetesObject) => textsAt(objectsAt(pod, "spec", "containers")[0], "args");
  const pod = (await client.list(core("Pod"), { namespace })).items.find((each) =>
    argsOf(each)[0]?.endsWith("webhook"),
  );
  if (pod === undefined) return undefined;
  const name = textAt(objectsAt(pod, "spec", "volumes")[0], "secret", "secretName");
  const secret = await client.get({ ...core("Secret"), namespace, name });
  const cwd = await mkdtemp(join(tmpdir(), "slipway-webhook-"));
  const files = ["tls.crt", "tls.key"];
  for (const file of files) await writeFile(join(cwd, file), atob(textAt(secret, "data", file)));
  const externalName = [127, randomInt(1, 255), randomInt(256), randomInt(1, 255)].join(".");
  const server = spawn(program, [`${externalName}:${service.port}`, ...files, ...argsOf(pod)], {
    cwd,
    stdio: ["pipe", "pipe", "ignore"],
  });
  await Promise.race([
    once(server.stdout, "data"),
    once(
      server.once("exit", () => void rm(cwd, { recursive: true })),
      "exit",
    ),
  ]);
  try {
    await client.patch({ ...core("Service"), namespace, name: textAt(service, "name") }, [
      { op: "replace", path: "/spec", value: { type: "ExternalName", externalName } },
    ]);
  } catch (error) {
    server.kill(); // the spec may be over already, and a forgotten server would keep this process alive
    throw error;
  }
  return server;
}
