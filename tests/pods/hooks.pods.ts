import { expect, test } from "vitest";
import { images } from "../../testbed/src/index.ts";
import { expectSuccess, usePods } from "./harness.ts";

const openScene = usePods();

test.concurrent("PostgreSQL's rows survive the growth of its disk, and its last dump holds them", async (context) => {
  const { expect } = context;
  const scene = await openScene(context, "database.ts");
  const sql = async (text: string) => (await scene.kubectl("exec", "db-0", "--", "psql", "-Atc", text)).trim();
  const field = (object: string, path: string) =>
    scene.kubectl("get", object, "--ignore-not-found", `-ojsonpath={${path}}`);
  expectSuccess(await scene.publish({ image: images.postgres }));
  await scene.order(["db"], { size: "1Gi" });
  await sql("insert into rows select generate_series(1, 100)");
  const pod = await field("pod/db-0", ".metadata.uid");

  await scene.order(["db"], { size: "2Gi" });
  await expect.poll(() => field("pvc/data-db-0", ".spec.resources.requests.storage")).toBe("2Gi");
  expect(await field("pod/db-0", ".metadata.uid")).toBe(pod);
  expect(await sql("select count(*), sum(n) from rows")).toBe("101|5050");

  await scene.kubectl("delete", scene.kind, "db", "--timeout=300s");
  await expect.poll(() => field("pvc/data-db-0", ".metadata.uid")).toBe("");
  await scene.order(["db"], { size: "1Gi" });
  expect(await sql("select count(*), sum(n) from rows")).toBe("101|5050");
});

test.concurrent("a smoke test stops a revision whose pods are ready but answer wrongly", async (context) => {
  const scene = await openScene(context, "web.ts");
  expectSuccess(await scene.publish({ image: images.web, answer: "v1" }));
  await scene.order(["a", "b"]);
  const answers = await scene.call(["a", "b"]);

  const { code, output } = await scene.publish({ image: images.nextWeb, answer: "v1" });
  expect(code, output).toBe(1);
  expect(output).toMatch(/> Job\/<name>-smoke +post-upgrade hook/);
  expect(output).toContain("the post-upgrade hook has failed");
  expectSuccess(await scene.slipway("kinds", "undo", scene.kind));
  await context.expect.poll(answers.latest).toEqual({ a: "v1", b: "v1" });
  expect(await answers.seen()).toEqual({ a: ["v1", "v2"], b: ["v1"] });
});
