/** A WebApp keeps no files, and brings no ingress controller, Gateway, certificate issuer or metrics server. */
import { defineKind, hook, unique, verify } from "slipway/kinds";
import * as z from "zod";
import { Deployment } from "./imports/apps-v1.ts";
import { HorizontalPodAutoscaler } from "./imports/autoscaling-v2.ts";
import { Job } from "./imports/batch-v1.ts";
import { ConfigMap, type Container, Secret, Service } from "./imports/core-v1.ts";
import { HTTPRoute } from "./imports/gateway-networking-k8s-io-v1.ts";
import { Ingress, NetworkPolicy } from "./imports/networking-v1.ts";
import { PodDisruptionBudget } from "./imports/policy-v1.ts";
import { containerOf, withVariable } from "./lib/container.ts";
import { gatewayConfig, httpRoute } from "./lib/gateway.ts";
import { jobSpecOf } from "./lib/job-spec.ts";
import { labelsOf } from "./lib/labels.ts";
import { mirrors } from "./lib/mirrors.ts";
import { nameOfAtMost } from "./lib/name.ts";
import { allowChallenges, allowTraffic, networkPolicies, openPort, toPortOf } from "./lib/network.ts";
import { fixedUserIds } from "./lib/restricted.ts";
import { spreadOut } from "./lib/spread.ts";
import { stages } from "./lib/stages.ts";
import { webAppSpec } from "./specs/web-app.ts";
import { curlOf, requestJob, trafficJob } from "./verify/jobs.ts";
import { prometheusConfig } from "./verify/prometheus.ts";

export default defineKind({
  apiVersion: "platform.example/v1",
  kind: "WebApp",
  catalog: { description: "A stateless web server behind a Service. It keeps no files.", category: "Applications" },
  name: nameOfAtMost(57),
  spec: webAppSpec,
  config: z.object({
    ingressClassName: z.string().optional(),
    ingressAnnotations: z.record(z.string(), z.string()).default({}),
    ingressScheme: z.enum(["http", "https"]).optional(),
    clusterIssuer: z.string().optional(),
    gateway: gatewayConfig.optional(),
    reservedHosts: z.array(z.string()).default([]),
    verifyPublicAddress: z.boolean().default(true),
    prometheus: prometheusConfig.optional(),
    fixedUserIds,
    mirrors,
    networkPolicies,
  }),
  status: z.object({ url: z.string().optional() }),
  columns: { Image: ".spec.image", URL: ".status.url" },
  creates: [Deployment, HorizontalPodAutoscaler, HTTPRoute, Ingress, Job, NetworkPolicy, PodDisruptionBudget, Service],
  reads: [ConfigMap, Secret], // so that a change of the tenant's own settings restarts the pods
  // An instance that a release breaks returns to the earlier code. Turn that off if pods migrate data as they start, which Slipway cannot see.
  rollout: { stages, minReadySeconds: 30, returnOnFailure: true },
  render(chart, { name, namespace, spec, config }) {
    const { ingressClassName, clusterIssuer, gateway, reservedHosts } = config;
    const { replicas, maxReplicas, readinessPath: path, host } = spec;
    const labels = labelsOf("web-app", name);
    const [metadata, selector, port] = [{ name, labels }, { matchLabels: labels }, "http"];
    const web: Container = {
      ...containerOf("web", spec),
      ports: [{ name: port, containerPort: spec.port }],
      readinessProbe: { ...(path ? { httpGet: { path, port } } : { tcpSocket: { port } }), periodSeconds: 3 },
      // A pod that is being deleted gets requests until every proxy has heard of it, so it keeps serving for a while.
      lifecycle: { preStop: { sleep: { seconds: 10 } } },
    };
    const { apiVersion, kind } = new Deployment(chart, "deployment", {
      metadata: { ...metadata, annotations: { "slipway/restart-on-config-change": "true" } },
      spec: {
        replicas,
        selector,
        strategy: { rollingUpdate: { maxUnavailable: 0 } },
        template: { metadata: { labels }, spec: { containers: [web], ...spreadOut(selector) } },
      },
    });
    new Service(chart, "service", {
      metadata,
      spec: { selector: labels, ports: [{ name: port, port: 80, targetPort: port }] },
    });
    new PodDisruptionBudget(chart, "budget", {
      metadata,
      spec: { selector, maxUnavailable: 1, unhealthyPodEvictionPolicy: "AlwaysAllow" },
    });
    if (maxReplicas !== undefined) {
      const range = { minReplicas: replicas, maxReplicas: Math.max(replicas, maxReplicas) };
      new HorizontalPodAutoscaler(chart, "autoscaler", {
        metadata,
        spec: { scaleTargetRef: { apiVersion, kind, name }, ...range },
      });
    }
    if (spec.smokeTest !== undefined) {
      const env = withVariable("URL", `http://${name}`, spec.env);
      const containers = [{ ...containerOf("smoke-test", spec), command: spec.smokeTest, env }];
      const jobLabels = labelsOf("smoke-test", name);
      const job = { ...jobSpecOf(jobLabels, 2, { containers }), activeDeadlineSeconds: 300 };
      const smokeTest = new Job(chart, "smoke-test", { metadata: { name: `${name}-smoke` }, spec: job });
      hook(smokeTest, "post-install", "post-upgrade");
      verify(smokeTest);
      if (config.networkPolicies) allowTraffic(chart, jobLabels);
    }
    const url = host && `${gateway?.scheme ?? config.ingressScheme ?? (clusterIssuer ? "https" : "http")}://${host}`;
    const publicUrl = config.verifyPublicAddress ? url : undefined;
    const curl = curlOf(labelsOf("web-app-client", name), config);
    const request = requestJob({ service: name, path: spec.verifyPath ?? path ?? "/", host, publicUrl }, curl);
    verify(new Job(chart, "request", { metadata: { name: `${name}-http` }, spec: request }));
    if (config.networkPolicies) {
      const { proxies } = config.networkPolicies;
      allowTraffic(chart, labels, { ingress: [openPort(port, host ? proxies : [])] });
      // A public address leads either out of the cluster, or straight to some port of a proxy.
      const toPublic = publicUrl ? [{ ports: [{ port: 80 }, { port: 443 }] }, { to: proxies }] : [];
      const toPrometheus = host && config.prometheus ? [toPortOf(config.prometheus.url)] : [];
      allowTraffic(chart, curl.jobLabels, { egress: [...toPublic, ...toPrometheus] });
    }
    if (host === undefined) return { url: `http://${name}.${namespace}.svc` };
    if (reservedHosts.includes(host)) throw new Error(`spec.host: the platform has reserved ${host}. Choose another.`);
    if (config.prometheus !== undefined) {
      const traffic = trafficJob(config.prometheus, { namespace, service: name, port }, curl);
      verify(new Job(chart, "traffic", { metadata: { name: `${name}-5xx` }, spec: traffic }));
    }
    if (gateway !== undefined) {
      unique(httpRoute(chart, metadata, host, gateway), "host", host);
      return { url };
    }
    const paths = [{ path: "/", pathType: "Prefix", backend: { service: { name, port: { name: port } } } }];
    const tls = clusterIssuer ? [{ hosts: [host], secretName: `${name}-tls` }] : undefined;
    const ingress = new Ingress(chart, "ingress", {
      metadata,
      spec: { ingressClassName, tls, rules: [{ host, http: { paths } }] },
    });
    unique(ingress, "host", host);
    for (const [key, value] of Object.entries(config.ingressAnnotations)) ingress.metadata.addAnnotation(key, value);
    if (clusterIssuer) ingress.metadata.addAnnotation("cert-manager.io/cluster-issuer", clusterIssuer);
    if (clusterIssuer && config.networkPolicies) allowChallenges(chart, name, config.networkPolicies.proxies);
    return { url };
  },
});
