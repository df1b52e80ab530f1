import { builtInScope, formatReference, type ObjectRef, SlipwayError } from "@slipway/objects";
import { groupBy, isNamespace, isWorkload, rollsOut } from "@slipway/objects/facts";
import type { SetRecord } from "../inventory/record.ts";
import type { DeploySet } from "../model/set.ts";
import type { Prepared } from "./prepare.ts";

/** A sign that a set was applied from another project or for another environment. */
export interface Mismatch {
  /** A member that the input does not have. */
  readonly member: ObjectRef;
  /** Continues "the set exists with". */
  readonly fact: string;
}

/** Compares the objects only, and not paths or machines, so that any checkout of a project matches its set. */
export function findMismatch(
  { targets, hooks }: Pick<Prepared, "targets" | "hooks">,
  record: SetRecord,
): Mismatch | undefined {
  const given = new Set([...targets.map(({ key }) => key), ...hooks]);
  const members = [...record]
    .filter(([key, { ref, uid }]) => !isNamespace(ref) && (uid !== "" || given.has(key)))
    .map(([key, { ref }]) => ({ ref, stays: given.has(key) }));
  const ofKinds = (test: (ref: ObjectRef) => boolean): typeof members => members.filter(({ ref }) => test(ref));
  // Custom resources, such as HelmReleases, stand in for the workloads of a set that has none.
  const workloads =
    [rollsOut, isWorkload, (ref: ObjectRef) => builtInScope(ref) === undefined]
      .map(ofKinds)
      .find(({ length }) => length > 0) ?? [];
  const namespaces = groupBy(
    ofKinds(({ namespace }) => namespace !== ""),
    ({ ref }) => ref.namespace,
  );
  const wholes = [
    { fact: "entirely different objects", some: members },
    { fact: "entirely different workloads", some: workloads },
    ...Array.from(namespaces, ([name, some]) => ({ fact: `entirely different objects in namespace ${name}`, some })),
  ];
  for (const { fact, some } of wholes) {
    if (some[0] !== undefined && some.every(({ stays }) => !stays)) return { member: some[0].ref, fact };
  }
  // Two projects may also share a workload, such as a cache.
  const dropped = members.filter(({ stays }) => !stays);
  const [member] = workloads.length > 0 ? workloads.filter(({ stays }) => !stays) : dropped;
  const isExchange =
    dropped.length * 2 >= members.length + (workloads.length > 0 ? 0 : 1) &&
    targets.some(({ key, ref }) => !isNamespace(ref) && !record.has(key));
  return member !== undefined && isExchange ? { member: member.ref, fact: "mostly different objects" } : undefined;
}

/** @throws {SlipwayError} `USAGE` if a set whose name is only a default seems to belong to another input. */
export function refuseNamesake(prepared: Pick<Prepared, "targets" | "hooks">, record: SetRecord, set: DeploySet): void {
  const mismatch = findMismatch(prepared, record);
  if (mismatch === undefined) return;
  throw new SlipwayError(
    `set ${set.name} already exists in namespace ${set.namespace} with ${mismatch.fact}, such as ` +
      `${formatReference(mismatch.member)}. To keep them, give this input its own set with --set <new-name>. ` +
      `To replace them with this input, pass --set ${set.name}.`,
    { code: "USAGE" },
  );
}
