/** The Jobs that try an instance as its users do, before and after each release of the platform. They run the scripts of this folder. */
import type { JobSpec, PodFailurePolicyRule } from "../imports/batch-v1.ts";
import type { EnvFromSource, PodSpec } from "../imports/core-v1.ts";
import { jobSpecOf } from "../lib/job-spec.ts";
import type { Labels } from "../lib/labels.ts";
import type { Mirrors } from "../lib/mirrors.ts";
import { restricted } from "../lib/restricted.ts";
import login from "./login.sh";
import { type Backend, type Prometheus, selectorOf } from "./prometheus.ts";
import request from "./request.sh";
import store from "./store.sh";
import traffic from "./traffic.sh";

type Client = { readonly jobLabels: Labels; readonly image: string; readonly user?: number | undefined };

export const curlOf = (jobLabels: Labels, config: { mirrors: Mirrors; fixedUserIds: boolean }): Client => ({
  jobLabels,
  image: `${config.mirrors["docker.io"]}/curlimages/curl:8.14.1`,
  user: config.fixedUserIds ? 100 : undefined,
});

/** A quota may demand limits. */
const resources = { requests: { cpu: "50m", memory: "64Mi" }, limits: { cpu: "200m", memory: "128Mi" } };

/** Tenants' text goes into `variables`, and never into the script. */
function podOf(
  { image, user }: Client,
  script: string,
  variables: Record<string, string>,
  envFrom?: EnvFromSource[],
): PodSpec {
  // Kubernetes would expand $(NAME) in a value.
  const env = Object.entries(variables).map(([name, value]) => ({ name, value: value.replaceAll("$", () => "$$") }));
  const command = ["sh", "-euc", script];
  const containers = [{ name: "client", image, command, env, envFrom, resources, securityContext: restricted(user) }];
  return { automountServiceAccountToken: false, enableServiceLinks: false, containers };
}

/** A script that weighs many requests exits with 1 once it is sure. Another attempt would only keep a harmed tenant waiting. */
const verdict = 1;
/** After this exit code, Slipway repeats the run. Attempts of the Job itself could outlast the deadline, which counts as a failure. */
const noResult = 75;

const endOn = (...values: number[]): PodFailurePolicyRule => ({
  action: "FailJob",
  onExitCodes: { containerName: "client", operator: "In", values },
});

type Page = { readonly service: string; readonly path: string; readonly host?: string; readonly publicUrl?: string };

export function requestJob({ service, path, host = service, publicUrl = "" }: Page, curl: Client): JobSpec {
  const variables = { SERVICE_URL: `http://${service}`, PUBLIC_URL: publicUrl, HOST: host, VERIFY_PATH: path };
  return jobSpecOf(curl.jobLabels, 3, podOf(curl, request, variables), endOn(verdict));
}

export function trafficJob(prometheus: Prometheus, backend: Backend, curl: Client): JobSpec {
  const variables = {
    PROMETHEUS_URL: prometheus.url,
    REQUESTS: selectorOf(prometheus, backend),
    STATUS_LABEL: prometheus.statusLabel,
    TOLERATED_SHARE: `${prometheus.toleratedShare}`,
  };
  return jobSpecOf(curl.jobLabels, 2, podOf(curl, traffic, variables), endOn(verdict, noResult));
}

/** The credentials are in the Secret of the server's name. */
export const loginJob = (server: Client & { readonly name: string }, host: string): JobSpec =>
  jobSpecOf(server.jobLabels, 2, podOf(server, login, { HOST: host }, [{ secretRef: { name: server.name } }]));

export const storeJob = (address: string, curl: Client): JobSpec =>
  jobSpecOf(curl.jobLabels, 2, podOf(curl, store, { ADDRESS: address }));
