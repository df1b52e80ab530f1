/** A Cache is not a store: a restart empties it. It has no password, so every pod that can reach it can read it. */
import { JsonPatch } from "slipway/core";
import { defineKind, verify } from "slipway/kinds";
import * as z from "zod";
import { StatefulSet } from "./imports/apps-v1.ts";
import { Job } from "./imports/batch-v1.ts";
import { Service } from "./imports/core-v1.ts";
import { Memcached } from "./imports/memcached.ts";
import { nameOfAtMost } from "./lib/name.ts";
import { fixedUserIds, restricted } from "./lib/restricted.ts";
import { cachePort, cacheSpec } from "./specs/cache.ts";
import { storeJob } from "./verify/jobs.ts";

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
  config: z.object({ fixedUserIds }),
  status: z.object({ address: z.string().optional() }),
  columns: { Megabytes: ".spec.megabytes", Address: ".status.address" },
  creates: [Job, Service, StatefulSet],
  rollout: { minReadySeconds: 30, returnOnFailure: true },
  render(chart, { name, spec: { megabytes }, config }) {
    const memcached = new Memcached(chart, "memcached", { values: { replicas: 1, memory: megabytes } });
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
    verify(
      new Job(chart, "store", { metadata: { name: `${name}-store` }, spec: storeJob(address, config.fixedUserIds) }),
    );
    return { address };
  },
});
