import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { createProgramFolder } from "../support/program-folder.ts";

const program = (currency: string): string => `import { ApiObject, App, Chart } from "@slipway/core";
const app = new App();
new ApiObject(new Chart(app, "shop"), "a", { apiVersion: "v1", kind: "ConfigMap", data: { currency: "${currency}" } });
app.synth();
`;

test("--watch runs a program again when it has changed", async () => {
  await using folder = await createProgramFolder();
  const project = await folder.project({ "main.ts": program("EUR") });
  const child = spawn(process.execPath, [folder.command, "synth", "main.ts", "--watch"], {
    cwd: project.path,
    stdio: ["ignore", "ignore", "pipe"],
  });
  const waiting = async (): Promise<void> => {
    let text = "";
    while (!text.includes("waiting for changes")) text += String((await once(child.stderr, "data"))[0]);
  };
  try {
    await waiting();
    expect(await project.read("dist/shop.k8s.yaml")).toContain("currency: EUR");
    await project.write({ "main.ts": program("USD") });
    await waiting();
    expect(await project.read("dist/shop.k8s.yaml")).toContain("currency: USD");
  } finally {
    child.kill();
    await once(child, "exit");
  }
});
