import { readKubeconfig } from "@slipway/deploy/node";
import type { CliHost } from "../host.ts";
import { usage } from "../usage.ts";

/**
 * The kubeconfig's current context, for a new platform's environment `staging`.
 *
 * @throws {SlipwayError} if there is none, or if it is that of the environment `production`.
 */
export async function readStagingContext({ env }: CliHost): Promise<string> {
  const { currentContext } = await readKubeconfig({ env });
  if (currentContext !== undefined && currentContext !== "production") return currentContext;
  const fact = currentContext === undefined ? "the kubeconfig has none" : "production cannot also be staging";
  throw usage(`--current-context: ${fact}. Choose a context with: kubectl config use-context NAME`);
}
