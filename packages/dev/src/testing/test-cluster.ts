import { statSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { systemHost } from "@slipway/apiserver/host";
import { readObjects } from "@slipway/apiserver/read-objects";
import {
  type TestClusterOptions as PlainOptions,
  startTestCluster as startPlainCluster,
  type TestCluster,
} from "@slipway/apiserver/testing";
import { findKindModules, findStandInModules } from "@slipway/inputs";
import type { BuiltKind, StandIn } from "@slipway/kinds/build";
import { type JsonObject, type KubeClient, type KubernetesObject, SlipwayError } from "@slipway/objects";
import { abortScope, CleanUp } from "@slipway/objects/cluster";
import { runStandIn } from "../kinds/run-stand-in.ts";

/** What {@link startTestCluster} serves and runs. */
export interface TestClusterOptions extends Omit<PlainOptions, "definitions"> {
  /**
   * The kinds to serve: kind modules, ApplicationDefinitions and CustomResourceDefinitions, as objects, files or folders,
   * and the stand-ins for their operators.
   * With one of the first two, `controllers` defaults to `"simulated"`; with a module, `roles` defaults to `true`.
   * @default none
   */
  readonly definitions?: readonly (KubernetesObject | StandIn | string | URL)[] | undefined;
  /** The values for the modules that have a `config` schema. */
  readonly config?: object | undefined;
}

/**
 * Starts a cluster on a free port of 127.0.0.1, and resolves once it serves all `definitions`. Any number run side by
 * side. It needs no Docker, no files and no other program, and is gone after `stop()`.
 *
 * @throws {SlipwayError} `INVALID_KIND` or `INVALID_DEFINITION` for a definition that cannot be served.
 * @example
 * await using cluster = await startTestCluster({ definitions: ["web-app.ts"] });
 * const metadata = { namespace: "default", name: "shop" };
 * await cluster.client.create({ apiVersion: "acme.example/v1", kind: "WebApp", metadata, spec: { image: "nginx" } });
 */
export async function startTestCluster({ config, ...options }: TestClusterOptions = {}): Promise<TestCluster> {
  const { modules, standIns, applications, others } = await readDefinitions(options.definitions ?? []);
  if (modules.length + standIns.length + applications.length === 0)
    return startPlainCluster({ ...options, definitions: others });

  const kinds = await buildAll(modules, config && JSON.parse(JSON.stringify(config)));
  const platform = applications.length === 0 ? undefined : await import("./test-applications.ts");
  const roles = options.roles ?? (kinds.length > 0 && options.allows === undefined);
  const renders = new Set<Promise<unknown>>();
  const whenIdle = (): Promise<unknown> => Promise.allSettled([...renders, options.whenIdle?.()]);
  const plain = { ...options, roles, whenIdle, controllers: options.controllers ?? "simulated", definitions: others };
  const cluster: TestCluster = await startPlainCluster((await platform?.withPlatform(plain, () => cluster)) ?? plain);
  const stack = new CleanUp(undefined);
  stack.use(cluster);
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= stack[Symbol.asyncDispose]();
    return stopped;
  };
  const { clock } = cluster;
  const logError = (message: string, error: unknown): void =>
    void (cluster.logged as unknown[]).push(new Error(message, { cause: error }));
  const host = { ...systemHost(logError), now: clock.now, after: clock.after };
  try {
    if (platform !== undefined) stack.use(await platform.serveApplications(applications, cluster, host));
    for (const standIn of standIns) {
      const onFailure = (message: string): void => logError(message, undefined);
      stack.use(runStandIn(standIn, { client: cluster.client, host, onFailure }));
    }
    if (kinds.length > 0) {
      const { runEmbeddedController } = await import("../kinds/embedded-controller.ts");
      // Without RBAC only the administrator has any rights.
      const client: KubeClient = roles ? cluster.client : { ...cluster.client, as: () => client };
      stack.use(
        await runEmbeddedController({ client, host, renders, log: (line) => process.stderr.write(`${line}\n`) }),
      );
      await publishAll(kinds, cluster);
    }
    await cluster.snapshot();
  } catch (error) {
    await stop();
    throw error;
  }
  return { ...cluster, stop, [Symbol.asyncDispose]: stop };
}

async function readDefinitions(given: NonNullable<TestClusterOptions["definitions"]>) {
  const [modules, standIns, objects]: [string[], StandIn[], KubernetesObject[]] = [[], [], []];
  for (const each of given.map((item) => (item instanceof URL ? fileURLToPath(item) : item))) {
    if (typeof each !== "string") {
      if (isStandIn(each)) standIns.push(each);
      else objects.push(each);
      continue;
    }
    const [found, simulating] = [findKindModules(resolve(each)), findStandInModules(resolve(each))];
    modules.push(...found);
    for (const module of simulating) {
      const { loadStandIns } = await import("@slipway/kinds/build");
      standIns.push(...(await loadStandIns(module)).standIns);
    }
    if (found.length + simulating.length === 0) objects.push(...(await readObjects(each)));
    // Beside modules lie instances and config files.
    else if (statSync(each).isDirectory()) objects.push(...(await readObjects(each)).filter(isDefinition));
  }
  const isApplication = ({ kind }: KubernetesObject): boolean => kind === "ApplicationDefinition";
  return {
    modules,
    // The last one for a resource wins, so that a test can replace one that a folder has.
    standIns: [
      ...new Map(standIns.map((each) => [`${each.standsInFor.apiVersion}/${each.standsInFor.kind}`, each])).values(),
    ],
    applications: objects.filter(isApplication),
    others: objects.filter((each) => !isApplication(each)),
  };
}

function isStandIn(value: object): value is StandIn {
  return "standsInFor" in value;
}

function isDefinition({ kind }: KubernetesObject): boolean {
  return kind === "ApplicationDefinition" || kind === "CustomResourceDefinition";
}

async function buildAll(modules: readonly string[], config: JsonObject | undefined): Promise<BuiltKind[]> {
  if (modules.length === 0) return [];
  const { buildModule, FileFacts, innermostFirst, refuseUndeclared } = await import("@slipway/kinds/publish");
  const facts = new FileFacts();
  const built = await Promise.all(modules.map(async (module) => ({ kind: await buildModule(module, config, facts) })));
  const kinds = innermostFirst(built).map(({ kind }) => kind);
  if (kinds.some(({ configKeys }) => configKeys !== undefined)) refuseUndeclared(config, kinds);
  return kinds;
}

async function publishAll(kinds: readonly BuiltKind[], { client, clock }: TestCluster): Promise<void> {
  const { publishKind, whenServed } = await import("@slipway/kinds/publish");
  const startTime = clock.now();
  const running = clock.run(); // for the controller's retries
  const { signal, end } = abortScope(undefined, 120_000);
  try {
    for (const kind of kinds) {
      const name = kind.definition.metadata.name ?? "";
      await publishKind(kind, client);
      const late = { state: "stalled", message: "it is not served after two minutes" };
      const { state, message } = await whenServed(name, client, signal).catch(() => late);
      if (state === "stalled") throw new SlipwayError(`KindDefinition/${name}: ${message}`, { code: "INVALID_KIND" });
    }
  } finally {
    end();
    running.stop();
    clock.set(startTime);
  }
}
