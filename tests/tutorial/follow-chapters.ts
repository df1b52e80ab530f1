import { expect } from "vitest";
import type { Reader } from "./reader.ts";

/** Follows chapters 1 to 9, and checks what their prose claims. The reader must have installed the command. */
export async function followChapters(reader: Reader, pods: "real" | "simulated"): Promise<void> {
  const get = (what: string, path: string) => reader.run(`kubectl get ${what} -o jsonpath='{${path}}'`);
  const logLevels = () => get("deployments -A", '..env[?(@.name=="LOG_LEVEL")].value');
  async function expectAnswers(): Promise<void> {
    if (pods === "simulated") return;
    const ask = "kubectl exec -n sales shop-cache-0 -- wget -qO- http://blog.marketing http://shop";
    await expect.poll(() => reader.run(ask)).toBe("v1\nv1\n");
  }

  for (const chapter of [1, 2, 3, 4]) await reader.follow(chapter);
  await reader.user.stopServers();
  await reader.follow(5);
  expect(await logLevels()).toBe("info info");

  expect(await reader.follow(6, "slipway apply")).toContain("stopped at marketing/blog (RolloutStopped)");
  await expect.poll(() => get("deployments -A", "..initContainers")).toBe("");
  await expectAnswers();
  await reader.follow(6, "kinds undo");
  expect(await get("deployments -A", "..initContainers")).toBe("");
  await reader.follow(6);
  expect(await get("deployments -A", "..initContainers")).toBe("");

  await reader.follow(7, "slipway apply");
  expect(await logLevels()).toBe("warn info");
  await reader.follow(7);
  expect(await logLevels()).toBe("warn warn");

  await reader.follow(8);
  expect(await get("ingresses -A", "..host")).toBe("blog.apps.example shop.apps.example");
  expect(await reader.run("kubectl auth can-i create ingresses -n sales --as dana", 1)).toBe("no\n");

  const generations = () => get("deployments,statefulsets -n sales", ".items[*].metadata.generation");
  const before = await generations();
  await reader.follow(9, "slipway install");
  // A simulated pod runs no controller, so the local one has to stay.
  if (pods === "real") {
    await reader.user.stopServers();
    const leader = () => get("lease/slipway-controller -n slipway-kinds", ".spec.holderIdentity");
    await expect.poll(leader).toMatch(/^slipway-controller-/);
  }
  // A changed status shows that the leader has passed over the instance.
  await reader.run("kubectl create configmap team -n sales --from-literal=name=sales");
  await expect.poll(() => get("webapp/shop -n sales", ".status.team")).toBe("sales");
  expect(await generations()).toBe(before);
  await reader.follow(9, "slipway doctor");
  expect(await logLevels()).toBe("error error");
  await expectAnswers();
  await reader.follow(9);
  expect(await get("kinddefinitions", ".items[*].metadata.name")).toBe("");
  expect(reader.remaining).toEqual([]);
  await reader.run("npm run check\nnpm test");
}
