import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { kubeconfigCommand } from "./shell.ts";

test.for([
  [".slipway/kubeconfig", "/usr/.slipway/kubeconfig"],
  ["my data/kubeconfig", "/usr/my data/kubeconfig"],
  ["/team's $HOME; `data`/kubeconfig", "/team's $HOME; `data`/kubeconfig"],
] as const)("a shell takes the path %s as it is", { tags: "shell" }, ([path, expected]) => {
  const script = `${kubeconfigCommand(path, "/usr", "linux")}\nprintenv KUBECONFIG`;
  expect(execFileSync("bash", ["-c", script], { cwd: "/usr", encoding: "utf8" })).toBe(`${expected}\n`);
});

test("Windows gets PowerShell's command, with the whole path", () => {
  expect(kubeconfigCommand(".slipway\\kubeconfig", "C:\\team's $data", "win32")).toBe(
    "$env:KUBECONFIG='C:\\team''s $data\\.slipway\\kubeconfig'",
  );
});
