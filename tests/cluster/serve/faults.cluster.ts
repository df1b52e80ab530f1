import { once } from "node:events";
import { readFile, rename, writeFile } from "node:fs/promises";
import { connect as connectHttp2 } from "node:http2";
import { createConnection } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "node:tls";
import type { KubernetesObject } from "@slipway/objects";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { createAuthority } from "../../../testbed/src/index.ts";
import { HttpsClient } from "../../support/control-plane-process.ts";
import { type FaultyProxy, startFaultyProxy } from "../../support/faulty-proxy.ts";
import {
  apiVersion,
  applyCrds,
  client,
  cluster,
  definition,
  direct,
  discovered,
  eventually,
  folder,
  https,
  install,
  kubectl,
  pods,
  postgres,
  postgreses,
  send,
  usePlatform,
  watch,
} from "./platform.ts";
import { writeAccountKubeconfig } from "./pods.ts";
import { type Replica, startReplica } from "./replica.ts";

/** `SLIPWAY_LONG=1`: the API server stays away for a minute, and the replicas are replaced five times. */
const isLong = process.env.SLIPWAY_LONG === "1";
const releases = "/apis/helm.toolkit.fluxcd.io/v2/namespaces/default/helmreleases";
const replicas = (): Replica[] => [...pods.running.values()];
const times = (length: number): number[] => Array.from({ length }, (_, index) => index);
let serial = 0;

usePlatform();
beforeAll(async () => {
  await applyCrds("packages/applications/crds");
  await kubectl("create -f examples/platform/definitions/postgres.yaml");
  await install(3);
});

const workers = 3;

/** Runs `work` while clients that never retry write and read through the aggregator. Returns their failed requests. */
async function underLoad(work: () => Promise<void>): Promise<string[]> {
  const failures: string[] = [];
  let rounds = 0;
  let isOver = false;
  const succeeds = async (...request: Parameters<HttpsClient["send"]>): Promise<boolean> => {
    const { status, text } = await https.send(...request);
    if (status >= 300) failures.push(`${request[0]} ${request[1]}: ${status} ${text}`);
    return status < 300;
  };
  const load = async (): Promise<void> => {
    for (; !isOver; rounds++) {
      const name = `load-${serial++}`;
      if (!(await succeeds("POST", postgreses, postgres(name)))) continue;
      await succeeds("GET", `${postgreses}/${name}`);
      await succeeds("GET", postgreses);
      await succeeds("DELETE", `${postgreses}/${name}`);
    }
  };
  const someRounds = (until = rounds + 2 * workers) => eventually(() => expect(rounds).toBeGreaterThan(until));
  const loading = Promise.all(times(workers).map(load));
  try {
    await someRounds();
    await work();
    await someRounds();
  } finally {
    isOver = true;
    await loading;
  }
  return failures;
}

/** The sum of the series of a metric whose lines match `pattern`. */
async function metric(server: HttpsClient, pattern: RegExp): Promise<number> {
  const lines = (await server.send("GET", "/metrics")).text.split("\n").filter((line) => pattern.test(line));
  return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

describe("three replicas", () => {
  test("connections are spread over them, and each reads what another has just written", async () => {
    const url = `https://127.0.0.1:${await kubectl("get apiservice v1alpha1.apps.cozystack.io -o jsonpath={.spec.service.port}")}`;
    const servers = await Promise.all(replicas().map(direct));
    await eventually(async () => {
      const name = `spread-${serial++}`;
      const connection = await HttpsClient.fromKubeconfig(cluster.kubeconfig, url);
      await connection.send("POST", postgreses, postgres(name)).finally(() => connection.close());
      for (const server of servers) expect.soft((await server.send("GET", `${postgreses}/${name}`)).status).toBe(200);
      for (const server of servers) expect(await metric(server, /^apiserver_request_total.*"POST"/)).toBeGreaterThan(0);
    });
  });

  test("all serve a new definition, and a watch that moves between them misses and repeats nothing", async () => {
    const gadgets = `/apis/${apiVersion}/namespaces/default/gadgets`;
    const servers = await Promise.all(replicas().map(direct));
    await client.create(definition("Gadget"));
    for (const server of servers) {
      await eventually(async () => expect((await server.send("GET", `/apis/${apiVersion}`)).text).toContain("gadgets"));
    }
    const gadget = (name: string, size: number) => ({ apiVersion, kind: "Gadget", metadata: { name }, spec: { size } });
    let { resourceVersion } = (await send("POST", gadgets, gadget("first", 0))).metadata;
    const expected: string[] = [];
    for (const name of ["a", "b", "c"]) {
      await send("POST", gadgets, gadget(name, 1));
      await send("PUT", `${gadgets}/${name}`, gadget(name, 2));
      await send("DELETE", `${gadgets}/${name}`);
      expected.push(`ADDED ${name}`, `MODIFIED ${name}`, `DELETED ${name}`);
    }
    for (const [index, server] of [...servers, ...servers, ...servers].entries()) {
      for await (const line of server.lines(`${gadgets}?watch=true&resourceVersion=${resourceVersion}`)) {
        const { type, object } = line as { type: string; object: KubernetesObject };
        expect(`${type} ${object.metadata.name}`).toBe(expected[index]);
        ({ resourceVersion } = object.metadata);
        break;
      }
    }
    await send("DELETE", gadgets);
  });

  test("a list can be continued at a replica that has seen fewer changes", async () => {
    const servers = await Promise.all(replicas().map(direct));
    await servers[0]?.send("POST", postgreses, postgres("paged"));
    const page = await servers[0]?.send("GET", `${postgreses}?limit=1`);
    const { resourceVersion } = JSON.parse(await kubectl("create configmap unrelated -o json")).metadata;
    for (const server of servers) {
      for (const query of [`continue=${page?.body.metadata.continue}`, `resourceVersion=${resourceVersion}`]) {
        expect((await server.send("GET", `${postgreses}?${query}`)).status, query).toBe(200);
      }
    }
  });

  test.for(times(isLong ? 5 : 1))("rolling restart %i loses no request", async () => {
    const old = replicas();
    const failures = await underLoad(async () => {
      await kubectl("rollout restart -n cozy-system deployment/cozystack-api");
      expect(await Promise.all(old.map(({ exited }) => exited))).toEqual([0, 0, 0]);
    });
    expect(failures).toEqual([]);
    expect(old.map((replica) => replica.log())).toEqual(old.map(() => "stopping\n"));
  });

  test("deleting the Secret rotates the serving CA, and loses no request", async () => {
    const failures = await underLoad(async () => {
      await kubectl("delete secret -n cozy-system cozystack-api-cert");
      const { data } = await eventually(() => send("GET", "/api/v1/namespaces/cozy-system/secrets/cozystack-api-cert"));
      const trust = { ca: atob(data["ca.crt"]), servername: "cozystack-api.cozy-system.svc" };
      for (const { port } of replicas()) {
        await eventually(() =>
          once(
            connect({ host: "127.0.0.1", port, ...trust })
              .end()
              .resume(),
            "secureConnect",
          ),
        );
      }
    });
    expect(failures).toEqual([]);
  });

  test("rotating the front-proxy CA loses no request, and the old CA is then refused", async () => {
    const pki = (name: string) => join(cluster.pki, `front-proxy-${name}`);
    const replace = async (name: string, text: string): Promise<void> => {
      await writeFile(pki("next"), text);
      await rename(pki("next"), pki(name));
    };
    const expectStatus = async ({ certificate, key }: { certificate: string; key: string }, status: number) => {
      for (const { url } of replicas()) {
        const proxy = new HttpsClient(url, undefined, certificate, key);
        const answer = await proxy
          .send("GET", "/apis", undefined, { "x-remote-user": "jane" })
          .finally(() => proxy.close());
        expect(answer.status).toBe(status);
      }
    };
    const old = {
      certificate: await readFile(pki("client.crt"), "utf8"),
      key: await readFile(pki("client.key"), "utf8"),
    };
    const authority = createAuthority("next-front-proxy-ca");
    const next = authority.issue({ usage: "client", commonName: "front-proxy-client" });
    const failures = await underLoad(async () => {
      await replace("ca.crt", authority.certificate); // kube-apiserver adds it to the ConfigMap
      await eventually(() => expectStatus(next, 200));
      await replace("client.key", next.key);
      await replace("client.crt", next.certificate);
    });
    expect(failures).toEqual([]);
    await client.patch(
      {
        group: "",
        version: "v1",
        kind: "ConfigMap",
        namespace: "kube-system",
        name: "extension-apiserver-authentication",
      },
      [{ op: "replace", path: "/data/requestheader-client-ca-file", value: authority.certificate }],
    );
    await eventually(() => expectStatus(old, 403));
    await eventually(() => send("GET", postgreses));
  });

  /** Returns the requests that have failed, once the replica is replaced. */
  async function killBusyReplica(): Promise<string[]> {
    const servers = await Promise.all(replicas().map(direct));
    const posts = () => Promise.all(servers.map((server) => metric(server, /^apiserver_request_total.*"POST"/)));
    const before = await posts();
    const failures = await underLoad(async () => {
      const busy = (await posts()).findIndex((count, index) => count !== before[index]);
      const [name = "", replica] = [...pods.running][busy] ?? [];
      expect(await replica?.stop("SIGKILL")).toBeNull();
      await kubectl(`delete pod -n cozy-system ${name}`);
    });
    await eventually(async () => {
      expect(replicas()).toHaveLength(3);
      await kubectl("wait pods --all -n cozy-system --for=condition=Ready");
    });
    return failures;
  }

  test("kill -9 of the busy replica loses only its open requests", async () => {
    const availability = () => kubectl("get apiservice v1alpha1.apps.cozystack.io -o jsonpath={.status}");
    const before = await availability();
    let failures = await killBusyReplica();
    // The aggregator probes every 30 seconds. If a kill cuts off that probe, it refuses all requests until it has probed again,
    // whatever the other replicas do. The next kill then falls between two probes.
    if ((await availability()) !== before) {
      const others = failures.filter((each) => !each.endsWith(": 503 service unavailable\n"));
      expect(others.length, others.join("\n")).toBeLessThanOrEqual(workers);
      failures = await killBusyReplica();
    }
    expect(failures.length, failures.join("\n")).toBeLessThanOrEqual(workers);
  });
});

/** The observed replica reaches the cluster through a faulty proxy, and has no clients but these tests. */
describe("after a fault, the server agrees with the cluster, leaks no watch and frees its memory", () => {
  let proxy: FaultyProxy;
  let observed: Replica;
  let server: HttpsClient;
  let atRest: { readonly watches: number; readonly memoryMb: number };

  beforeAll(async () => {
    for (const index of times(5)) await send("POST", postgreses, postgres(`seed-${index}`));
    await kubectl("scale -n cozy-system deployment/cozystack-api --replicas=1");
    await eventually(() => expect(replicas()).toHaveLength(1));
    await writeAccountKubeconfig(cluster, "cozystack-api", join(folder, "account"));
    proxy = await startFaultyProxy(join(folder, "account"), join(folder, "proxied"));
    observed = await startReplica(proxy.kubeconfig);
    server = await HttpsClient.fromKubeconfig(cluster.kubeconfig, observed.url);
    await expectAgreement();
    atRest = { watches: proxy.watches.size, memoryMb: await observed.memoryMb() };
    return async () => {
      server.close();
      await observed.stop("SIGKILL");
      await proxy[Symbol.asyncDispose]();
    };
  });

  afterEach(async () => {
    proxy.faultOf = () => undefined;
    await expectAgreement();
    await eventually(async () => {
      expect(proxy.watches.size).toBeLessThanOrEqual(atRest.watches);
      expect(await metric(server, /^apiserver_longrunning_requests/)).toBe(0);
      expect(await observed.memoryMb()).toBeLessThan(atRest.memoryMb + 15);
    });
  });

  /** A write succeeds, and the lists of the observed replica and of the aggregator equal the cluster's releases. */
  async function expectAgreement(): Promise<void> {
    const versions = ({ items }: { items: KubernetesObject[] }) =>
      new Set(items.map(({ metadata }) => `${metadata.uid} ${metadata.resourceVersion}`));
    await eventually(async () =>
      expect((await server.send("POST", postgreses, postgres(`after-${serial++}`))).status).toBe(201),
    );
    await eventually(async () => {
      const truth = versions(await send("GET", releases));
      expect(versions((await server.send("GET", postgreses)).body)).toEqual(truth);
      expect(versions(await send("GET", postgreses))).toEqual(truth);
    });
  }

  /** Deletes one release and changes another, without the server. */
  async function changeReleases(): Promise<void> {
    const [first, second] = (await send("GET", releases)).items;
    await send("DELETE", `${releases}/${first.metadata.name}`);
    await send("PUT", `${releases}/${second.metadata.name}`, {
      ...second,
      spec: { ...second.spec, values: { replicas: serial++ } },
    });
  }

  test("a storm of 410 Gone", async () => {
    const { items, metadata } = (await server.send("GET", postgreses)).body;
    watch(server, `${postgreses}?watch=true&resourceVersion=${metadata.resourceVersion}`);
    let refused = 0;
    proxy.faultOf = ({ path }) => (path.includes("watch=true") && ++refused > 0 ? 410 : undefined);
    for (const open of proxy.watches) open.destroy();
    await changeReleases();
    // A wrong 404 would make the garbage collector delete what the application owns.
    while (refused < 60)
      expect((await server.send("GET", `${postgreses}/${items.at(-1).metadata.name}`)).status).toBe(200);
  });

  test("slow and half-open connections to the cluster", async () => {
    proxy.faultOf = ({ path }) => (path.includes("watch=true") ? undefined : "slow");
    for (const open of proxy.watches) if (open.req.url?.includes("helmreleases")) open.cork();
    await changeReleases();
    await expectAgreement();
  });

  test("slow and half-open clients", async () => {
    await kubectl("create rolebinding slow --clusterrole=edit --serviceaccount=default:default");
    await eventually(() => kubectl("auth can-i create postgreses --as=system:serviceaccount:default:default"));
    const headers = `HTTP/1.1\r\nHost: x\r\nAuthorization: Bearer ${(await kubectl("create token default")).trim()}\r\n`;
    const unfinished = [
      `GET ${postgreses} ${headers}`,
      `POST ${postgreses} ${headers}Content-Length: 99\r\n\r\n{`,
      `GET ${postgreses}?watch=true ${headers}\r\n`,
    ];
    const address = { host: "127.0.0.1", port: observed.port, rejectUnauthorized: false };
    const sockets = times(25).flatMap(() => [
      createConnection(address),
      ...unfinished.map((request) => {
        const socket = connect(address, () => socket.write(request));
        return socket;
      }),
    ]);
    for (const socket of sockets) socket.on("error", () => {});
    await eventually(async () => expect(await metric(server, /^apiserver_longrunning_requests/)).toBe(25));
    await expectAgreement();
    for (const socket of sockets) socket.destroy();
  });

  test("a tenant floods the server, and another one is still served", async () => {
    await kubectl("create rolebinding tenants --clusterrole=edit --user=loud --user=quiet");
    await eventually(() => kubectl("auth can-i create postgreses --as=quiet"));
    // Like the aggregator, this sends the requests of all users over one connection.
    const [cert, key] = await Promise.all(
      ["crt", "key"].map((end) => readFile(join(cluster.pki, `front-proxy-client.${end}`))),
    );
    const session = connectHttp2(observed.url, { cert, key, rejectUnauthorized: false });
    const order = async (user: string): Promise<number> => {
      const path = `${postgreses}?fieldManager=${user}`;
      const stream = session.request({
        ":method": "POST",
        ":path": path,
        "content-type": "application/json",
        "x-remote-user": user,
      });
      const [headers] = await once(stream.end(JSON.stringify(postgres(user))).resume(), "response");
      return headers[":status"];
    };
    proxy.faultOf = ({ path }) => (path.includes("fieldManager=loud") ? "hang" : undefined);
    try {
      expect(await Promise.race(times(500).map(() => order("loud")))).toBe(429);
      expect(await order("quiet")).toBe(201);
    } finally {
      session.destroy();
    }
  });

  test("hostile definitions", async () => {
    const nested = `${'{"type":"object","properties":{"a":'.repeat(5_000)}{}${"}}".repeat(5_000)}`;
    const backtracking = '{"type":"object","properties":{"a":{"type":"string","pattern":"^(a+)+$"}}}';
    const thief = { ...definition("Postgres"), metadata: { name: "a-thief" } };
    const hostile = [
      definition("Deep", nested),
      definition("Loop", '{"$ref":"#"}'),
      thief,
      definition("Slow", backtracking),
    ];
    await kubectl("create", ...hostile);
    const slow = { apiVersion, kind: "Slow", metadata: { name: "x" }, spec: { a: `${"a".repeat(5_000)}!` } };
    await eventually(async () =>
      expect((await server.send("POST", `/apis/${apiVersion}/namespaces/default/slows`, slow)).status).toBe(422),
    );
    await kubectl("wait applicationdefinition a-thief --for=condition=Accepted=False --timeout=120s");
    await expectAgreement();
    await kubectl("delete", ...hostile);
  });

  test.for(["etcd", "kube-apiserver"] as const)(
    "%s is killed, and the server stays live and discoverable",
    async (name) => {
      const restart = await cluster.kill(name);
      if (isLong && name === "kube-apiserver") await delay(60_000);
      for (const path of ["/livez", "/readyz", `/apis/${apiVersion}`, postgreses])
        expect((await server.send("GET", path)).status, path).toBe(200);
      expect((await server.send("GET", `${postgreses}/unknown?timeout=1s`)).status).toBeGreaterThanOrEqual(500);
      await restart();
      await eventually(changeReleases);
      await discovered();
    },
  );

  test("500 definitions come and go", async () => {
    const count = async () =>
      (await server.send("GET", `/apis/${apiVersion}`)).text.match(/"kind":"Many/g)?.length ?? 0;
    for (const index of times(500))
      await client.create({
        ...definition(`Many${index}`),
        metadata: { name: `many${index}`, labels: { many: "yes" } },
      });
    await eventually(async () => expect(await count()).toBe(500));
    await expectAgreement();
    await send("DELETE", "/apis/cozystack.io/v1alpha1/applicationdefinitions?labelSelector=many");
    await eventually(async () => expect(await count()).toBe(0));
  });
});
