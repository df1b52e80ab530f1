/** A Cache is not a store: a restart empties it. It has no password, so every pod that can reach it can read it. */
import { JsonPatch } from "slipway/core";
import { defineKind, verify } from "slipway/kinds";
import * as z from "zod";
import { StatefulSet } from "./imports/apps-v1.ts";
import { Job } from "./imports/batch-v1.ts";
import { Service } from "./imports/core-v1.ts";
import { Memcached } from "./imports/memcached.ts";
import { NetworkPolicy } from "./imports/networking-v1.ts";
import { labelsOf } from "./lib/labels.ts";
import { mirrors } from "./lib/mirrors.ts";
import { nameOfAtMost } from "./lib/name.ts";
import { allowTraffic, networkPolicies, openPort } from "./lib/network.ts";
import { fixedUserIds, restricted } from "./lib/restricted.ts";
import { stages } from "./lib/stages.ts";
import { cachePort, cacheSpec } from "./specs/cache.ts";
import { curlOf, storeJob } from "./verify/jobs.ts";

const memcacheUser = 11211;

export default defineKind({
  apiVersion: "platform.example/v1",
  kind: "Cache",
  catalog: {
    description: "One memcached server. It has no password, and a restart empties it.",
    category: "Databases",
  },
  name: nameOfAtMost(52),
  spec: cacheSpec,
  config: z.object({ fixedUserIds, mirrors, networkPolicies }),
  status: z.object({ address: z.string().optional() }),
  columns: { Megabytes: ".spec.megabytes", Address: ".status.address" },
  creates: [Job, NetworkPolicy, Service, StatefulSet],
  rollout: { stages, minReadySeconds: 30, returnOnFailure: true },
  render(chart, { name, spec: { megabytes }, config }) {
    const values = { replicas: 1, memory: megabytes, registry: config.mirrors["docker.io"] };
    const memcached = new Memcached(chart, "memcached", { values });
    // The chart has no values for these fields, so they are patched in.
    const container = "/spec/template/spec/containers/0";
    memcached
      .find("StatefulSet")
      .addJsonPatch(
        JsonPatch.add(`${container}/securityContext`, restricted(config.fixedUserIds ? memcacheUser : undefined)),
        JsonPatch.add(`${container}/readinessProbe`, { tcpSocket: { port: cachePort }, periodSeconds: 3 }),
        JsonPatch.add(`${container}/resources`, { requests: { cpu: "20m", memory: `${megabytes + 16}Mi` } }),
      );
    // The chart's Secret names the namespace, which would lead a restored copy to the original's server.
    memcached.drop("Secret");
    const address = `${memcached.find("Service").name}:${cachePort}`;
    const curl = curlOf(labelsOf("cache-client", name), config);
    verify(new Job(chart, "store", { metadata: { name: `${name}-store` }, spec: storeJob(address, curl) }));
    if (config.networkPolicies) {
      allowTraffic(chart, labelsOf("memcached", name), { ingress: [openPort(cachePort)] });
      allowTraffic(chart, curl.jobLabels);
    }
    return { address };
  },
});
