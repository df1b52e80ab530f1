/** `slipway controller`. */
import { hostname } from "node:os";
import { hasReason, hostWithTimers, runAsLeader } from "@slipway/controller";
import { customResourceDefinitions, leases } from "@slipway/controller/kinds";
import { connect } from "@slipway/deploy/node";
import { fieldManagerOf } from "@slipway/deploy/set";
import { KindsController } from "@slipway/kinds/controller";
import { controllerLease, controllerObjects, controllerSet, kindDefinitionKind } from "@slipway/kinds/definitions";
import { createRenderer } from "@slipway/kinds/sandbox";
import { conditionOf, formatReference, type KubeClient, SlipwayError, textAt } from "@slipway/objects";
import { pause, refOf } from "@slipway/objects/cluster";
import { aborted, watchIdleMs } from "../commands/server-flags.ts";
import { type ExitCode, exitCodes } from "../exit-codes.ts";
import type { CliHost } from "../host.ts";
import { type ConnectionFlags, connectOptions } from "../launch/flags.ts";
import { type LogSettings, serverLog } from "../output/log.ts";
import { ControllerMetrics } from "./controller-metrics.ts";
import { serveProbes } from "./controller-probes.ts";
import { printable } from "./definition-state.ts";

export interface ControllerFlags extends ConnectionFlags {
  readonly bindAddress: string;
  readonly port: number;
  readonly workers: number;
  readonly logFormat: LogSettings["format"];
}

export async function runKindsController(flags: ControllerFlags, cli: CliHost): Promise<ExitCode> {
  const { server, tell } = serverLog(cli, { verbosity: 0, format: flags.logFormat });
  const signal = cli.interrupted;
  await using client = await connect({ ...connectOptions(flags, cli), prefersPod: true, watchIdleMs });
  let [leading, isReady]: [KindsController | undefined, boolean] = [undefined, false];
  const metrics = new ControllerMetrics(() => leading?.statistics());
  await using probes = await serveProbes({ ...flags, metrics, isReady: () => isReady && !signal.aborted });
  await setUp(client, tell, signal);

  const holder = textAt(await client.get({ ...leases, ...controllerLease }, { signal }), "spec", "holderIdentity");
  await using renderer = createRenderer();
  const host = hostWithTimers(server);
  const lead = (): AsyncDisposable => {
    const controller = new KindsController({ client, host, renderer, workers: flags.workers, onPass: metrics.onPass });
    [leading, isReady] = [controller, false];
    tell("leading: this process runs the kinds of the cluster");
    void controller.synced.then(() => {
      isReady = true;
    });
    return {
      async [Symbol.asyncDispose]() {
        [leading, isReady] = [undefined, true];
        if (!signal.aborted) tell("standing by: the Lease could not be renewed");
        await controller[Symbol.asyncDispose]();
      },
    };
  };
  // A standby is ready, or a rolling update could never replace the leader.
  isReady = true;
  if (holder !== "") tell(`standing by: ${printable(holder)} holds the Lease`);
  await using _election = runAsLeader(lead, {
    client,
    host,
    lease: controllerLease,
    identity: `${hostname()}_${server.uuid()}`,
  });
  cli.stdout.write(`Slipway controller, with /healthz, /readyz and /metrics on ${probes.url}\n`);
  await aborted(signal);
  tell("stopping");
  return exitCodes.success;
}

/** Creates what `slipway install --kinds` would, except the pods, so that a kubeconfig is all that a controller needs. */
async function setUp(client: KubeClient, tell: (line: string) => void, signal: AbortSignal): Promise<void> {
  for (const object of controllerObjects) {
    const title = formatReference(refOf(object));
    // The controller's own account may not read most of them, and has them.
    const present = await client
      .get(refOf(object), { signal })
      .catch((error: unknown) => (hasReason(error, "Forbidden") ? object : Promise.reject(error)));
    if (present !== undefined) continue;
    await client.apply(object, { fieldManager: fieldManagerOf(controllerSet), signal }).catch((cause: unknown) => {
      const remedy = "Run this once with an administrator's kubeconfig, or have one run slipway install --kinds.";
      throw new SlipwayError(`the cluster lacks ${title}, and it cannot be created. ${remedy}`, {
        code: "NO_CONTROLLER",
        cause,
      });
    });
    tell(`${title}: created`);
  }
  const crd = { ...customResourceDefinitions, namespace: "", name: `kinddefinitions.${kindDefinitionKind.group}` };
  while (conditionOf(await client.get(crd, { signal }), "Established")?.status !== "True") await pause(100, signal);
}
