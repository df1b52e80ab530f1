import { expect, test } from "vitest";
import { images } from "../../testbed/src/index.ts";
import { expectSuccess, usePods } from "./harness.ts";

const openScene = usePods();

test("the packed controller rolls a revision out and undoes it, and every request is answered", async (context) => {
  const scene = await openScene(context, "web.ts");
  expectSuccess(await scene.publish({ image: images.web }));
  await scene.order(["a", "b", "c"]);
  const answers = await scene.call(["a", "b", "c"]);
  expect(await answers.latest()).toEqual({ a: "v1", b: "v1", c: "v1" });

  expectSuccess(await scene.publish({ image: images.nextWeb }));
  await expect.poll(answers.latest).toEqual({ a: "v2", b: "v2", c: "v2" });

  expectSuccess(await scene.slipway("kinds", "undo", scene.kind));
  await expect.poll(answers.latest).toEqual({ a: "v1", b: "v1", c: "v1" });
  expect(await answers.seen()).toEqual({ a: ["v1", "v2"], b: ["v1", "v2"], c: ["v1", "v2"] });
});
