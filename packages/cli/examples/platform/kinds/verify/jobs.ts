/** The Jobs that try an instance as its users do, before and after each release of the platform. They run the scripts of this folder. */
import type { JobSpec } from "../imports/batch-v1.ts";
import type { EnvFromSource } from "../imports/core-v1.ts";
import { jobSpecOf } from "../lib/job-spec.ts";
import { restricted } from "../lib/restricted.ts";
import login from "./login.sh";
import request from "./request.sh";
import store from "./store.sh";

type Client = { readonly image: string; readonly user?: number | undefined };

const curlOf = (fixedUserIds: boolean): Client => ({
  image: "curlimages/curl:8.14.1",
  user: fixedUserIds ? 100 : undefined,
});

/** A quota may demand limits. */
const resources = { requests: { cpu: "50m", memory: "64Mi" }, limits: { cpu: "200m", memory: "128Mi" } };

/** Tenants' text goes into `variables`, and never into the script. The pod has no label that a Service selects. */
function jobOf(
  { image, user }: Client,
  script: string,
  variables: Record<string, string>,
  envFrom?: EnvFromSource[],
): JobSpec {
  // Kubernetes would expand $(NAME) in a value.
  const env = Object.entries(variables).map(([name, value]) => ({ name, value: value.replaceAll("$", () => "$$") }));
  const command = ["sh", "-euc", script];
  const containers = [{ name: "client", image, command, env, envFrom, resources, securityContext: restricted(user) }];
  return jobSpecOf(2, { automountServiceAccountToken: false, enableServiceLinks: false, containers });
}

type Page = { readonly service: string; readonly path: string; readonly host?: string; readonly publicUrl?: string };

export function requestJob({ service, path, host = service, publicUrl = "" }: Page, fixedUserIds: boolean): JobSpec {
  const variables = { SERVICE_URL: `http://${service}`, PUBLIC_URL: publicUrl, HOST: host, VERIFY_PATH: path };
  return jobOf(curlOf(fixedUserIds), request, variables);
}

/** The credentials are in the Secret of the server's name. */
export const loginJob = (server: Client & { readonly name: string }, host: string): JobSpec =>
  jobOf(server, login, { HOST: host }, [{ secretRef: { name: server.name } }]);

export const storeJob = (address: string, fixedUserIds: boolean): JobSpec =>
  jobOf(curlOf(fixedUserIds), store, { ADDRESS: address });
