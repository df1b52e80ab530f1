import { WorkingTree } from "./working-tree.ts";

export function seedsFrom(first: number, count: number): string[] {
  return Array.from({ length: count }, (_, index) => String(first + index));
}

/** Returns a seed from 1 to 2^30, which leaves room for the seeds that follow it. */
export function seedOf(tree: WorkingTree): number {
  return 1 + (Number.parseInt(tree.digestWith([]).slice(0, 8), 16) % 2 ** 30);
}

let fresh: number | undefined;

/**
 * Only the long tier explores, because a gate that draws new histories would fail for faults that its commit has not caused.
 * The seed follows the product, so that an edited page does not owe thousands of histories.
 */
export function freshSeed(): number {
  fresh ??= seedOf(new WorkingTree());
  return fresh;
}
