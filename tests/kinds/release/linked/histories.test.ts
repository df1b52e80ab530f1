/** Plays random histories of linked kinds, whose definitions arrive in any order while the controller dies at any write. */

import { conditionOf } from "@slipway/objects";
import { expect, test } from "vitest";
import { namedCases } from "../../../support/cases.ts";
import { keyOf } from "../../simulation/objects.ts";
import { Random } from "../../simulation/random.ts";
import { type Live, messageOf } from "../../support/live.ts";
import type { Code, KindName } from "./kinds.ts";
import { type Move, namespaces, Platform, treeOf } from "./platform.ts";

const { SLIPWAY_RUNS = 2, SLIPWAY_SEED } = process.env;
const seeds =
  namedCases?.map(Number) ??
  Array.from({ length: Number(SLIPWAY_RUNS) }, (_, index) => Number(SLIPWAY_SEED || 1) + index);
const linked = ["Store", "Front", "Shop"] as const;
const stages = [
  { namespaceSelector: "tier=lab", waitSeconds: 20 },
  { namespaceSelector: "tier=free" },
  { approval: true },
];

class History {
  readonly violations: string[] = [];
  readonly #platform: Platform;
  readonly #random: Random;
  /** The kinds that declare the stages. */
  readonly #staged: readonly KindName[];
  /** As `KIND REVISION`: the kind whose stage is approved, and the revision that was the latest at that time. */
  readonly #approved = new Set<string>();
  /** The trees that a revision has ever taken down. A fix reaches those without an approval. */
  readonly #broken = new Set<string>();
  /** The trees that a person has paused, or has allowed to stay down. */
  readonly #exempt = new Set<string>();
  /** As `REVISION TREE`: the trees that were down before they got a revision. */
  readonly #wasDown = new Set<string>();
  readonly #stable = new Set<string>();
  #release = 0;

  constructor(platform: Platform, random: Random, staged: readonly KindName[]) {
    [this.#platform, this.#random, this.#staged] = [platform, random, staged];
    platform.listeners.push((move) => {
      for (const tree of platform.down) this.#broken.add(tree);
      for (const { status } of platform.all("KindDefinition"))
        for (const each of status?.completedRevisions ?? []) this.#stable.add(each);
      if (move === undefined) return;
      this.#takesOneDown(move);
      this.#keepsApprovals(move);
    });
  }

  /** Each flaw breaks every tree. A tree that another revision has broken has nothing to lose. */
  #takesOneDown(move: Move): void {
    const { kind, revision, code, tree } = move;
    if (code.flaw === undefined) return;
    const earlier = this.#platform.moves.filter((each) => each.tree === tree && each !== move);
    const running = [...new Map(earlier.map((each) => [`${each.kind} ${each.key}`, each])).values()];
    if (running.some((each) => each.code.flaw !== undefined && each.revision !== revision))
      this.#wasDown.add(`${revision} ${tree}`);
    const trees = this.#platform.all(kind).flatMap((each) => (each.status?.revision === revision ? treeOf(each) : []));
    const counted = [...new Set(trees)].filter(
      (each) => !this.#exempt.has(each) && !this.#wasDown.has(`${revision} ${each}`),
    );
    if (counted.length > 1)
      this.#fail(`a release which breaks every tree has only one down, but ${counted.join(" and ")} run ${revision}`);
  }

  #keepsApprovals({ kind, key, tree, revision, isNew }: Move): void {
    if (!tree.startsWith("bank/") || isNew || this.#stable.has(revision) || this.#broken.has(tree)) return;
    const lacking = this.#staged.filter(
      (each) => (each === kind || each === "Shop") && !this.#approved.has(`${each} ${revision}`),
    );
    if (lacking.length > 0)
      this.#fail(`nothing moves without its approval, but ${kind} ${key} has, without that of ${lacking}`);
  }

  #fail(fact: string): void {
    this.#platform.log(`VIOLATION ${fact}`);
    this.violations.push(fact);
  }

  async publish(
    mayBeFlawed: boolean,
    kinds: readonly KindName[] = linked.filter(() => this.#random.chance(60)),
  ): Promise<void> {
    const random = this.#random;
    const release = ++this.#release;
    const order = kinds.map((kind) => ({ kind, place: random.below(100) })).sort((a, b) => a.place - b.place);
    const flawed = mayBeFlawed && random.chance(40) ? random.pick(kinds) : undefined;
    const codeOf = (kind: KindName): Code =>
      kind === flawed
        ? { release, flaw: kind === "Store" ? random.pick(["crashes", "misleads"]) : "crashes" }
        : { release };
    await this.#platform.publish(
      Object.fromEntries(order.map(({ kind }) => [kind, codeOf(kind)])),
      random.pick([0, 0, 50, 2_000]),
    );
  }

  async approve(kind: KindName, flags = ""): Promise<void> {
    const [platform, isRelease] = [this.#platform, flags.includes("--release")];
    for (const each of linked)
      await platform.time.pass(
        platform.definitionOf(each).status.observedGeneration === platform.definitionOf(each).metadata.generation
          ? 0
          : 3_000,
      );
    if ((await platform.run(`approve ${kind}${flags}`)) !== undefined) return;
    for (const declaring of isRelease ? linked : [kind])
      for (const each of linked) this.#approved.add(`${declaring} ${platform.definitionOf(each).status.revision}`);
  }

  async step(): Promise<void> {
    const [platform, random] = [this.#platform, this.#random];
    const [kind, scope] = [random.pick(linked), random.pick(["", " --release"])];
    const shop = random.pick(platform.all("Shop"));
    const [key, isPaused] = [keyOf(shop.metadata), shop.metadata.annotations?.["slipway/paused"] !== undefined];
    const steps = [
      ...Array(4).fill(() => this.publish(true)),
      () => this.approve(kind, scope),
      () => this.approve(kind, `${scope} --now`),
      () => platform.run(`undo ${kind}${scope}`),
      () => platform.run(`pause ${kind}${scope}`),
      async () => {
        for (const tree of platform.down) this.#exempt.add(tree);
        await platform.run(`resume ${kind}${scope}`);
      },
      () => platform.order(`${random.pick(namespaces)}/n${random.below(3)}`),
      () =>
        platform.order(
          key,
          { ...shop.spec, note: random.below(100) },
          "Shop",
          isPaused ? { "slipway/paused": "true" } : {},
        ),
      () => {
        this.#exempt.add(key);
        return platform.order(key, shop.spec, "Shop", isPaused ? {} : { "slipway/paused": "true" });
      },
      () => platform.time.during(platform.setWindow(random.pick(namespaces), random.pick([undefined, 2, 1_000]))),
      () => {
        platform.controller.death = {
          atWrite: 1 + random.below(12),
          lands: random.chance(50),
          downMs: random.pick([10, 3_000]),
        };
      },
    ];
    await random.pick(steps)();
    await platform.time.pass(random.pick([0, 500, 6_000, 9_000, 20_000, 60_000]));
  }

  /** Every release ends, unless it names the person or the time that it waits for. */
  async checkAtRest(): Promise<void> {
    const platform = this.#platform;
    await platform.rest(65_000);
    for (const kind of linked) {
      const definition = platform.definitionOf(kind);
      const isPaused = (each: Live) =>
        platform.find("Shop", treeOf(each))?.metadata.annotations?.["slipway/paused"] !== undefined;
      const lagging = platform
        .all(kind)
        .filter((each) => each.status?.revision !== definition.status.revision && !isPaused(each));
      const hasEnded = lagging.length === 0 && conditionOf(definition, "Ready")?.status === "True";
      const names = (each: Live, depth = 0): boolean => {
        const message = messageOf(each) ?? "";
        const other = /To see why: slipway kinds status (\w+)/.exec(message)?.[1];
        return other
          ? depth < 3 && names(platform.definitionOf(other), depth + 1)
          : /slipway kinds (approve|resume|undo) /.test(message);
      };
      const isBusy = conditionOf(definition, "Reconciling")?.status === "True";
      if (isBusy || !(hasEnded || names(definition)))
        this.#fail(`every release ends or says why not, but ${kind} says ${platform.says(kind)}`);
    }
  }

  /** A sound release that nobody holds up reaches everybody. */
  async end(): Promise<void> {
    const platform = this.#platform;
    platform.controller.death = undefined;
    for (const shop of platform.all("Shop")) await platform.order(keyOf(shop.metadata), shop.spec);
    await this.publish(false, linked);
    await platform.rest();
    for (const kind of linked)
      if (platform.says(kind).includes("is paused")) await platform.run(`resume ${kind} --release`);
    await platform.rest();
    await this.approve("Shop", " --release --now");
    await this.checkAtRest();
    const behind = linked
      .flatMap((kind) => platform.all(kind))
      .filter(({ status }) => platform.codeOf(status.revision).release !== this.#release);
    if (behind.length + platform.down.length > 0)
      this.#fail(`a sound release reaches everybody, but Shop says ${platform.says("Shop")}`);
  }
}

test.for(seeds)("history %i of linked kinds keeps the invariants", async (seed) => {
  const random = new Random(seed);
  const staged = random.pick([["Shop"], ["Shop"], ["Shop", "Store"], ["Store"], []] as const);
  const settings = linked.map((kind) => [
    kind,
    { minReadySeconds: random.pick([0, 0, 5]), ...(staged.some((each) => each === kind) && { stages }) },
  ]);
  await using platform = await Platform.start(Object.fromEntries(settings), seed);
  const history = new History(platform, random, staged);
  for (const name of "abcde".slice(0, 3 + random.below(3)))
    await platform.order(`${random.pick(namespaces)}/${name}`, { stores: random.pick([1, 1, 3]) });
  await platform.rest(5_000);
  await history.publish(true);
  for (let left = 4 + random.below(8); left > 0; left--) await history.step();
  await history.checkAtRest();
  await history.end();
  expect(history.violations, platform.trace.join("\n")).toEqual([]);
});
