import { objectAt, textAt } from "@slipway/apiserver";
import type { JsonValue } from "@slipway/objects";
import { afterAll, beforeAll, expect, test } from "vitest";
import { fullExample } from "./full-example.ts";
import { applicationPath, type Platform, releaseKind, shippedDefinitions, startPlatform } from "./platform.ts";

const apiVersion = "apps.cozystack.io/v1alpha1";
const namespace = "tenant-root";
let platform: Platform;
let openApi: JsonValue;

beforeAll(async () => {
  platform = await startPlatform();
  openApi = (await platform.request("GET", `/openapi/v3/apis/${apiVersion}`)).json();
}, 60_000);
afterAll(() => platform[Symbol.asyncDispose]());

async function send(method: string, path: string, body?: JsonValue, headers = {}): Promise<JsonValue> {
  const response = await platform.request(method, `${path}?fieldValidation=Strict&fieldManager=test`, {
    body,
    headers,
  });
  expect(response.status, response.text).toBeLessThan(300);
  return response.json();
}

test.for(shippedDefinitions())(
  "$kind: a spec with every field passes through every verb",
  async ({ kind, plural, schema, rawSchema, release }) => {
    const spec = schema && fullExample(schema);
    const [all, one] = [applicationPath(plural, namespace), applicationPath(plural, namespace, "full")];
    const labelled = (label: string) => ({
      apiVersion,
      kind,
      metadata: { name: "full", labels: { [label]: "yes" } },
      spec,
    });
    const stored = () => platform.client.get({ ...releaseKind, namespace, name: `${release.prefix}full` });
    const version = textAt(await send("GET", all), "metadata", "resourceVersion");

    const states = [
      await send("POST", all, labelled("created")),
      await send("PUT", one, labelled("updated")),
      await send("PATCH", one, labelled("merged"), { "content-type": "application/merge-patch+json" }),
      await send(
        "PATCH",
        one,
        [
          { op: "test", path: "/spec", value: spec },
          { op: "remove", path: "/metadata/labels/updated" },
        ],
        { "content-type": "application/json-patch+json" },
      ),
      await send("PATCH", one, labelled("applied"), { "content-type": "application/apply-patch+yaml" }),
    ];
    for (const state of states) expect(state).toHaveProperty("spec", spec);
    expect(await send("GET", one)).toHaveProperty("metadata.labels", { merged: "yes", applied: "yes" });
    expect(await stored()).toHaveProperty("spec.values", spec);

    const table = await send("GET", all, undefined, { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" });
    expect(table).toMatchObject({ rows: [{ cells: ["full", "Unknown", expect.any(String), "<unknown>"] }] });
    // What kubectl explain reads.
    const published = objectAt(
      openApi,
      "components",
      "schemas",
      `com.github.cozystack.cozystack.pkg.apis.apps.v1alpha1.${kind}`,
    );
    expect(objectAt(published, "properties", "spec", "properties")).toEqual(objectAt(rawSchema, "properties"));

    await send("DELETE", one);
    expect(await stored()).toBeUndefined();
    const events: JsonValue[] = [];
    for await (const event of platform.stream(`${all}?watch=true&resourceVersion=${version}`)) {
      if (textAt(event, "type") === "DELETED") break;
      events.push(objectAt(event, "object"));
    }
    expect(events).toEqual(states);
  },
);
