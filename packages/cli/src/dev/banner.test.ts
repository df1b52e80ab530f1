import { join } from "node:path";
import { expect, test } from "vitest";
import { example } from "../example.ts";
import { describeFirstSteps } from "./banner.ts";

const definition = (kind: string, ...creates: string[]) => ({
  apiVersion: "kinds.slipway/v1alpha1",
  kind: "KindDefinition",
  metadata: { name: `${kind.toLowerCase()}s.platform.example` },
  spec: { kind, creates },
  status: { revision: "a" },
});

test("the first order is for the kind that nests others, whatever the files are called", () => {
  const surroundings = { hasExample: false, modules: join(example, "kinds"), cwd: example } as never;
  const inner = definition("DatabaseCluster", "secrets", "clusters.postgresql.cnpg.io");
  const outer = definition("Site", inner.metadata.name);
  expect(describeFirstSteps([inner], surroundings)).toContain("kubectl apply -f orders.yaml\n");
  expect(describeFirstSteps([inner, outer], surroundings)).toContain("kubectl apply -f shop.yaml\n");
});
