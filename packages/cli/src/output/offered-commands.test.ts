import { expect, test } from "vitest";
import { verbatim } from "./inert.ts";
import { aimCommands } from "./offered-commands.ts";

const live = { env: "live", context: "eu 1" };

/** `<E>` stands for the environment that is added, and `<C>` for the context. */
test.for([
  "  To go back:   slipway kinds undo Site --release<E>",
  "Run: slipway kinds undo Site<E>, or: slipway kinds resume Site --skip shop --skip a/b<E>. New code waits until then.",
  "[live]   slipway explain site/shop -n team<E>",
  "Next: slipway kinds run Site/shop backup -n team<E>",
  "stage 2, after approval with slipway kinds approve Site<E>:",
  "Run slipway doctor<C> for details.",
  "Install it with: slipway install --kinds --image IMAGE<C>, or run one here with: slipway controller<C>",
  "run kubectl annotate pvc a -n x slipway/prune=true<C>, and kubectl delete job b -n y<C>. Otherwise wait.",
  `run kubectl patch secret a --type merge -p '{"data":{"key":""}}'<C>`,
  "Delete them: kubectl delete secret,configmap -n a -l owner=helm,name=shop<C>",
  `Run: echo '{"kind":"StorageClass"}' | kubectl create -f -<C>`,
  "Next: kubectl get Site a -o yaml<C> | slipway kinds adopt - --dry-run<E>",
  "Run slipway import.",
  "The request stands, and slipway explain shows its result.",
  "To try again: slipway rollback 3 --env other -n a",
  "To run it again: kubectl delete job …",
  'data.help: "" → "If it hangs, run kubectl delete pod a"',
  "[live]   | fatal: slipway kinds undo Site",
  verbatim("  +run: kubectl get pods"),
])("a line is aimed at the run's environment: case %#", (line) => {
  const aimed = line.replaceAll("<E>", " --env live").replaceAll("<C>", " --context 'eu 1'");
  expect(aimCommands(line.replace(/<[EC]>/g, ""), { clusters: [live] })).toBe(aimed);
});

test("a command that takes no list is offered once for each environment", () => {
  const aim = { clusters: [{ env: "test", context: "t" }, live] };
  expect(aimCommands("slipway kinds undo Site", aim)).toBe("slipway kinds undo Site --env test,live");
  expect(aimCommands("slipway doctor", aim)).toBe("slipway doctor --context t, and slipway doctor --context 'eu 1'");
});

test("a kind with a namesake gets its group, and a path is quoted", () => {
  const aim = { clusters: [{}], kubeconfig: "my $files", kindGroups: new Map([["site", "a.example"]]) };
  expect(aimCommands("slipway explain Site/a", aim)).toBe("slipway explain Site.a.example/a --kubeconfig 'my $files'");
  expect(aimCommands("slipway kinds undo Site.b.example", aim)).toContain("undo Site.b.example --");
});
