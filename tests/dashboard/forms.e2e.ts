import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { describeMissingData, locateTestData } from "../support/test-data.ts";
import { useBrowser } from "./browser.ts";
import { repository } from "./commands.ts";
import { useDev } from "./dev-site.ts";

/** What has to be typed beside the name, by kind and label. */
const required: Record<string, Record<string, string>> = { KubernetesNodes: { Cluster: "prod" } };

const open = useBrowser();

const title = "the form of each definition creates an object, and saving it untouched writes nothing";

describe.for([
  ["the example platform", join(repository, "packages/cli/examples/platform/definitions")],
  ["Cozystack's originals, whose schemas are longer", locateTestData("application-definitions")],
])("%s", ([, folder]) => {
  if (folder === undefined) return test(title, ({ skip }) => skip(describeMissingData("application-definitions")));
  const dev = useDev("--definitions", folder, "--workloads", "none");
  test(title, { timeout: 1_200_000 }, () => orderEach(folder, dev));
});

async function orderEach(folder: string, dev: ReturnType<typeof useDev>): Promise<void> {
  const definitions = readdirSync(folder)
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => parse(readFileSync(join(folder, file), "utf8")).spec);
  expect(definitions).toHaveLength(31);
  const namespace = "tenant-root";
  await dev.site.client.send("POST", "/api/v1/namespaces", { metadata: { name: namespace } });
  const user = await open(dev.link);
  for (const { application, dashboard } of definitions) {
    const { kind, plural } = application;
    const name = dashboard.name ?? "demo";
    await user.goTo(`${namespace}/order/${plural}.apps.cozystack.io`);
    await user.heading(`Order ${dashboard.singular}`).waitFor();
    if (dashboard.name === undefined) await user.page.locator("#field-name").fill(name);
    for (const [label, text] of Object.entries(required[kind] ?? {})) await user.field(label).fill(text);
    await user.submit("Create");
    const created = await dev.site.send(
      "GET",
      `/apis/apps.cozystack.io/v1alpha1/namespaces/${namespace}/${plural}/${name}`,
    );
    expect(created.kind).toBe(kind);

    await user.link("Edit").click();
    await user.see("Nothing has changed.");
    await user.submit("Save");
    expect(
      user.writes.splice(0).map(({ method }) => method),
      kind,
    ).toEqual(["POST"]);
  }
}
