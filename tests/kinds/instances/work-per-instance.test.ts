/** Every number here is paid once for each instance of a cluster. A change that raises one needs a reason. */
import { expect, test, vi } from "vitest";
import { patience } from "../support/platform.ts";
import { embedded, usePlatform } from "../support/sites.ts";

const platform = usePlatform(embedded);

const spec = { hasPods: false, password: true };

/** The work since the last call. The definition's counts are written on a timer, however many instances there are. */
function takeWork(render: ReturnType<typeof vi.spyOn>): Record<string, number> {
  const work: Record<string, number> = { passes: platform().passes, renders: render.mock.calls.length };
  for (const request of platform().tap.sent.splice(0)) {
    if (!request.startsWith("patch KindDefinition")) work[request] = (work[request] ?? 0) + 1;
  }
  platform().passes = 0;
  render.mockClear();
  return work;
}

test("the passes, renders and requests for a new instance, an edit and an idle resync", async () => {
  const kind = await platform().publish();
  const render = vi.spyOn(platform().renderer, "render");
  // The definition's count follows on a timer, which lets surplus work show. On a slow machine, a pass may end after it.
  const counted = async (instances: number, { passes = 1 } = {}) => {
    await expect.poll(async () => (await kind.get(kind.ref))?.status?.updatedInstances, patience).toBe(instances);
    await expect.poll(() => platform().passes, patience).toBeGreaterThanOrEqual(passes);
  };
  await kind.ready(spec, "first");
  await counted(1, { passes: 2 });
  takeWork(render);

  await kind.ready({ hasPods: false }, "plain");
  await counted(2);
  expect(takeWork(render), "a new instance with a ConfigMap").toMatchInlineSnapshot(`
    {
      "apply ConfigMap": 1,
      "get ConfigMap": 1,
      "passes": 1,
      "patch App": 1,
      "patch App, status": 1,
      "renders": 1,
    }
  `);

  await kind.ready(spec);
  await counted(3, { passes: 2 });
  expect(takeWork(render), "one with a password too").toMatchInlineSnapshot(`
    {
      "apply ConfigMap": 1,
      "apply Secret": 1,
      "create Secret": 1,
      "get ConfigMap": 1,
      "get Secret": 2,
      "passes": 2,
      "patch App": 3,
      "patch App, status": 1,
      "renders": 2,
    }
  `);

  await kind.ready({ ...spec, note: "edited" });
  await platform().admin.delete(kind.at(kind.kind, "plain"));
  await counted(2);
  expect(takeWork(render), "an edit of the ConfigMap, and a deletion").toMatchInlineSnapshot(`
    {
      "apply ConfigMap": 1,
      "apply ConfigMap, dry run": 1,
      "passes": 1,
      "patch App, status": 1,
      "renders": 1,
    }
  `);

  await platform().restart();
  await expect.poll(() => platform().passes, patience).toBeGreaterThanOrEqual(2);
  platform().clock.advance(24 * 3_600_000);
  await kind.ready({ hasPods: false }, "plain");
  await counted(3, { passes: 3 });
  expect(takeWork(render), "a new leader, an idle day, and that new instance again").toMatchInlineSnapshot(`
    {
      "apply ConfigMap": 1,
      "get ClusterRole": 1,
      "get ClusterRoleBinding": 1,
      "get ConfigMap": 1,
      "passes": 3,
      "patch App": 1,
      "patch App, status": 1,
      "renders": 3,
    }
  `);
});
