import type { JsonObject, JsonValue } from "@slipway/objects";

/** A request of somebody who has credentials and means harm. */
export interface Order {
  readonly method: string;
  readonly path: string;
  readonly body?: string | Uint8Array | undefined;
  /** @default application/json */
  readonly type?: string | undefined;
  readonly headers?: Readonly<Record<string, string>> | undefined;
}

/** Where all that attackers make is kept, so that it can be taken away. */
const attackedNamespace = "attacked";
const hostileDefinition = "boats.hostile.example";

const core = `/api/v1/namespaces/${attackedNamespace}`;
const configMaps = `${core}/configmaps`;
const boats = `/apis/hostile.example/v1/namespaces/${attackedNamespace}/boats`;
const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const deployments = `/apis/apps/v1/namespaces/${attackedNamespace}/deployments`;

const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, i) => make(i));
const membersOf = <T>(count: number, make: (index: number) => T): Record<string, T> =>
  Object.fromEntries(times(count, (index) => [`m${index}`, make(index)]));

const integers = { type: "array", items: { type: "integer" } };
const names = times(10_000, (index) => `name${index}`);
const text = { type: "string" };

/** Whatever a schema can do to make small objects dear. */
const spec: JsonObject = {
  type: "object",
  properties: {
    databases: { type: "object", additionalProperties: integers },
    numbers: integers,
    note: text,
    needy: { type: "array", items: { type: "object", required: names } },
    choosy: { type: "array", items: { type: "string", enum: names } },
    generous: {
      type: "array",
      items: { type: "object", properties: { text: { type: "string", default: "x".repeat(100_000) } } },
    },
    ruled: {
      type: "array",
      maxItems: 100,
      items: { type: "string", maxLength: 1_000 },
      "x-kubernetes-validations": [{ rule: "self.all(a, self.exists_one(b, a == b))" }],
    },
    keyed: {
      type: "array",
      items: { type: "object", required: ["id"], properties: { id: text, note: text } },
      "x-kubernetes-list-type": "map",
      "x-kubernetes-list-map-keys": ["id"],
    },
  },
};

function definitionOf(plural: string, kind: string, schema: JsonObject): JsonObject {
  const openAPIV3Schema = { type: "object", properties: { spec: schema } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.hostile.example` },
    spec: {
      group: "hostile.example",
      scope: "Namespaced",
      names: { kind, plural },
      versions: [
        { name: "v1", served: true, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema } },
      ],
    },
  };
}

function boat(name: string, spec: JsonObject): JsonObject {
  return { apiVersion: "hostile.example/v1", kind: "Boat", metadata: { name }, spec };
}

function configMap(name: string, data: JsonObject, metadata: JsonObject = {}): JsonObject {
  return { apiVersion: "v1", kind: "ConfigMap", metadata: { name, ...metadata }, data };
}

const post = (path: string, body: JsonValue | string): Order => ({
  method: "POST",
  path,
  body: typeof body === "string" ? body : JSON.stringify(body),
});
const patch = (path: string, type: string, body: JsonValue): Order => ({
  method: "PATCH",
  path,
  type: `application/${type}`,
  body: JSON.stringify(body),
});
const get = (path: string, headers?: Record<string, string>): Order => ({ method: "GET", path, headers });
const remove = (path: string): Order => ({ method: "DELETE", path });

/** What must be there before the attack. */
export const preparations: readonly Order[] = [
  post("/api/v1/namespaces", { apiVersion: "v1", kind: "Namespace", metadata: { name: attackedNamespace } }),
  post(definitions, definitionOf("boats", "Boat", spec)),
];

/** What takes it away again. */
export const repairs: readonly Order[] = [
  remove(`/api/v1/namespaces/${attackedNamespace}`),
  remove(`${definitions}/${hostileDefinition}`),
  remove(`${definitions}/ships.hostile.example`),
];

const duplicates = times(50_000, (index) => `{"a${index}":"","a${index}":""}`).join(",");
const half = "<".repeat(800_000);
const labels = `a in (${times(20_000, (index) => `v${index}`).join(",")})`;
const template = {
  metadata: { labels: { app: "crowd" } },
  spec: { containers: [{ name: "main", image: "example.com/main:1" }] },
};

/** Each is sent again and again, its requests one after the other. A new one is a new row. */
export const orders: readonly { readonly name: string; readonly requests: () => readonly Order[] }[] = [
  {
    name: "50,000 wrong items below a key of 100,000 characters",
    requests: () => [post(boats, boat("long", { databases: { ["k".repeat(100_000)]: times(50_000, () => "") } }))],
  },
  {
    name: "duplicate keys below a long one",
    requests: () => [
      post(
        `${configMaps}?fieldValidation=Strict`,
        `{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"m"},"${"k".repeat(100_000)}":[${duplicates}]}`,
      ),
    ],
  },
  {
    name: "merge patches that make an object grow",
    requests: () => [
      post(configMaps, configMap("grown", {})),
      ...times(5, (index) => patch(`${configMaps}/grown`, "merge-patch+json", { data: { [`m${index}`]: half } })),
      get(configMaps),
      remove(`${configMaps}/grown`),
    ],
  },
  {
    name: "large objects whose fields never repeat",
    requests: () => [
      post(configMaps, configMap("unique", { ...membersOf(10_000, () => ""), [crypto.randomUUID()]: "" })),
      remove(`${configMaps}/unique`),
    ],
  },
  {
    name: "schemas that multiply what is sent",
    requests: () => [
      post(boats, boat("needy", { needy: times(1_000, () => ({})) })),
      post(boats, boat("choosy", { choosy: times(100_000, () => "") })),
      post(boats, boat("generous", { generous: times(100_000, () => ({})) })),
    ],
  },
  {
    name: "rules over long lists",
    requests: () => [post(boats, boat("ruled", { ruled: times(100, (index) => `${"x".repeat(900)}${index}`) }))],
  },
  {
    name: "JSON patches that copy and insert in turn",
    requests: () => [
      post(boats, boat("list", { numbers: times(700_000, () => 0) })),
      patch(
        `${boats}/list`,
        "json-patch+json",
        times(10_000, (index) =>
          index % 2 === 0
            ? { op: "copy", from: "/kind", path: "/spec/note" }
            : { op: "add", path: "/spec/numbers/0", value: 1 },
        ),
      ),
      remove(`${boats}/list`),
    ],
  },
  {
    name: "broken YAML",
    requests: () => [{ method: "POST", path: boats, type: "application/yaml", body: "a: }\n".repeat(600_000) }],
  },
  {
    name: "long selectors, in lists and watches",
    requests: () => [
      ...times(20, (index) => post(configMaps, configMap(`labelled-${index}`, {}, { labels: { a: `v${index}` } }))),
      get(`${configMaps}?labelSelector=${encodeURIComponent(labels)}`),
      get(`${configMaps}?watch=1&timeoutSeconds=1&labelSelector=${encodeURIComponent(labels)}`),
    ],
  },
  {
    name: "100,000 bad labels",
    requests: () => [
      post(configMaps, configMap("labels", {}, { labels: Object.fromEntries(times(100_000, (i) => [`-${i}`, "-"])) })),
    ],
  },
  {
    name: "somebody else's name, and another site's page",
    requests: () => [
      get(configMaps, { "impersonate-user": "system:anonymous" }),
      get(configMaps, { "impersonate-group": "system:masters" }),
      { ...post(configMaps, configMap("page", {})), headers: { origin: "https://evil.example" } },
    ],
  },
  {
    name: "server-side apply by many managers",
    requests: () => [
      ...times(20, (index) =>
        patch(
          `${boats}/shared?fieldManager=m${index}&force=true`,
          "apply-patch+yaml",
          boat("shared", { keyed: times(5_000, (item) => ({ id: `i${item}`, note: `${index}` })) }),
        ),
      ),
      remove(`${boats}/shared`),
    ],
  },
  {
    name: "strategic merge patches of long lists with keys",
    requests: () => {
      const ports = times(20_000, (index) => ({ port: 20_000 - index, name: `p${index}` }));
      return [
        post(`${core}/services`, {
          apiVersion: "v1",
          kind: "Service",
          metadata: { name: "s" },
          spec: { ports: [{ port: 1 }] },
        }),
        patch(`${core}/services/s`, "strategic-merge-patch+json", {
          spec: { ports, "$setElementOrder/ports": ports },
        }),
      ];
    },
  },
  {
    name: "protobuf that is none",
    requests: () => [
      {
        method: "POST",
        path: configMaps,
        type: "application/vnd.kubernetes.protobuf",
        body: new Uint8Array(3_000_000).fill(0x0a),
      },
    ],
  },
  {
    name: "reviews and tokens",
    requests: () => [
      post("/apis/authorization.k8s.io/v1/selfsubjectrulesreviews", {
        apiVersion: "authorization.k8s.io/v1",
        kind: "SelfSubjectRulesReview",
        spec: { namespace: attackedNamespace },
      }),
      post(`${core}/serviceaccounts/default/token`, {
        apiVersion: "authentication.k8s.io/v1",
        kind: "TokenRequest",
        spec: { audiences: times(50_000, (index) => `a${index}`) },
      }),
      post("/apis/authentication.k8s.io/v1/tokenreviews", {
        apiVersion: "authentication.k8s.io/v1",
        kind: "TokenReview",
        spec: { token: `${"a".repeat(1_000_000)}.${"b".repeat(1_000_000)}.c` },
      }),
    ],
  },
  {
    name: "definitions that come, change and go while their documents are read",
    requests: () => [
      post(definitions, definitionOf("ships", "Ship", { type: "object", properties: membersOf(20_000, () => text) })),
      get("/openapi/v3/apis/hostile.example/v1"),
      get("/openapi/v2"),
      get("/apis", { accept: "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList" }),
      remove(`${definitions}/ships.hostile.example`),
    ],
  },
  {
    name: "a crowd of simulated pods",
    requests: () => [
      post(deployments, {
        apiVersion: "apps/v1",
        kind: "Deployment",
        metadata: { name: "crowd" },
        spec: { replicas: 100_000, selector: { matchLabels: { app: "crowd" } }, template },
      }),
      remove(`${deployments}/crowd`),
    ],
  },
  {
    name: "pages of lists, and tokens that are none",
    requests: () => [
      get(`${configMaps}?limit=1`),
      get(`${configMaps}?limit=1&continue=${"A".repeat(100_000)}`),
      get(`${configMaps}?resourceVersion=1&resourceVersionMatch=Exact&limit=1`),
    ],
  },
];
