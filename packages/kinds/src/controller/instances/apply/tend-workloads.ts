import { rollsOut } from "@slipway/objects/facts";
import type { Finding } from "../../../record/findings.ts";
import type { ChildPass } from "../child-pass.ts";
import { healStatefulSet } from "../workloads/failed-pod.ts";
import { findOldTemplate } from "../workloads/old-template.ts";
import { findStalePods } from "../workloads/stale-pods.ts";

/** Records the configuration that the pods of the applied workloads run with, and replaces a pod that holds up its StatefulSet. */
export async function tendWorkloads(pass: ChildPass): Promise<readonly Finding[]> {
  const { plan, targets, live, entries, readiness } = pass;
  const findings: Finding[] = [];
  for (const target of targets.filter(({ ref }) => rollsOut(ref))) {
    const [workload, entry] = [live.get(target.key), entries.get(target.key)];
    if (workload === undefined || entry === undefined) continue;
    const { started, finding } = (await findStalePods(target, live, pass)) ?? {};
    entries.set(target.key, { ...entry, startedConfig: started, followedConfig: plan.followed?.get(target.key) });
    const unhealed = readiness.isReady(target.key) ? undefined : await healStatefulSet(workload, pass);
    findings.push(...[finding, findOldTemplate(workload), unhealed].filter((each) => each !== undefined));
  }
  return findings;
}
