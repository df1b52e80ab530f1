import { expect, test } from "vitest";
import { startRealCluster } from "../../testbed/src/index.ts";
import { startListeningKubeCluster } from "../replay/clusters.ts";
import { formatDifference } from "../replay/difference.ts";
import { liveServer } from "../replay/https-sender.ts";
import { runKubectlSequence } from "../replay/kubectl-sequence.ts";
import type { KubectlStep, Recording } from "../replay/recording.ts";
import { commandLines, files } from "./kubectl-commands.ts";

const steps = commandLines.map(
  (line, index): KubectlStep => ({
    type: "kubectl",
    id: String(index + 1),
    about: line,
    args: (line.match(/(?:'[^']*'|\S)+/g) ?? []).map((word) => word.replaceAll("'", "")),
    files: index === 0 ? files : {},
    env: {},
    during: [],
    exitCode: null,
    stdout: "",
    stderr: "",
  }),
);

/**
 * Some answers depend on the moment: the order of a map in kubectl, the second in which a manager wrote. A person has to read what
 * differs, so this runs on request.
 */
const isAskedFor = process.env.SLIPWAY_COMPARE_COMMANDS !== undefined;

test.skipIf(!isAskedFor)(
  "every subcommand of kubectl prints the same as against kube-apiserver (needs SLIPWAY_COMPARE_COMMANDS=1)",
  { timeout: 600_000 },
  async () => {
    const recorded: KubectlStep[] = [];
    await using real = await startRealCluster();
    const { kubectl } = real;
    const server = liveServer(real.kubeconfig);
    const recording: Recording = { name: "commands", format: "kubectl", steps };
    await runKubectlSequence(recording, {
      kubectl,
      cluster: server,
      groups: [],
      onOutcome: (step, outcome) => recorded.push({ ...step, ...outcome, signal: undefined }),
    });
    server.close();
    expect(recorded).toHaveLength(steps.length);
    await using cluster = await startListeningKubeCluster(undefined, true);
    const results = await runKubectlSequence({ ...recording, steps: recorded }, { kubectl, cluster, groups: [] });
    const different = results.filter(({ outcome }) => outcome === "failed");
    expect(
      different.map(({ about, differences }) => [about, ...differences.map(formatDifference)].join("\n")).join("\n"),
    ).toBe("");
  },
);
