/** What a cluster would store. Objects are replaced, and never changed in place. */
import type { Live } from "../support/live.ts";
import { Clock, startMs } from "./clock.ts";
import type { History, Trouble } from "./history.ts";
import type { Code, Codes, KindName } from "./kinds.ts";

export interface Tree {
  readonly key: string;
  readonly namespace: string;
  readonly kind: KindName;
  readonly members: Map<KindName, Member>;
  /** What its members run. */
  readonly codes: Codes;
  readonly hasOption: boolean;
  trouble?: Trouble | undefined;
}

/** One run of a verification. */
export interface Job {
  readonly request: string;
  readonly when: "before" | "after" | "again";
  /** Those of its tree when it began. */
  readonly revisions: readonly string[];
  readonly outcome: "passes" | Trouble;
  readonly startMs: number;
  readonly endMs: number;
}

export interface Member {
  readonly kind: KindName;
  readonly tree: Tree;
  object: Live;
  pods?: { readonly template: string; readonly readyAtMs: number };
  job?: Job | undefined;
  /** The last Job that has ended, with or without a result. */
  lastJob?: Job;
  /** Since when its Jobs have lacked a key. */
  lacksKeySinceMs?: number | undefined;
  /** The Jobs that have passed or failed, the newest last. */
  readonly results: Job[];
}

export interface Watcher {
  definitionChanged?(kind: KindName, before: Live | undefined): void;
  instanceChanged?(member: Member, before: Live | undefined): void;
  jobEnded?(member: Member, job: Job): void;
  /** A tree is gone, or a Namespace has changed. */
  otherChanged?(): void;
}

const untimed = (object: Live | undefined) => JSON.stringify(object, (key, value) => (key === "untilMs" ? 0 : value));

export class Fleet {
  readonly history: History;
  readonly clock = new Clock();
  readonly definitions = new Map<KindName, Live>();
  readonly trees = new Map<string, Tree>();
  /** By revision, in the order of their first publication. */
  readonly codes = new Map<string, Code>();
  readonly windows = new Map<string, { readonly text: string; readonly opensMs: number }>();
  readonly watchers = new Set<Watcher>();
  readonly trace: string[] = [];
  changedMs = startMs;
  /** The number of writes so far. */
  version = 0;

  constructor(history: History) {
    this.history = history;
  }

  definitionOf(kind: KindName): Live {
    return this.definitions.get(kind) as Live;
  }

  codeOf(revision: string): Code {
    return this.codes.get(revision) as Code;
  }

  membersOf(kind: KindName): Member[] {
    return [...this.trees.values()].map(({ members }) => members.get(kind)).filter((each) => each !== undefined);
  }

  storeDefinition(definition: Live): Live {
    const { kind } = definition.spec;
    const [before, stored] = [this.definitions.get(kind), this.#stamp(definition)];
    this.definitions.set(kind, stored);
    for (const each of this.watchers) each.definitionChanged?.(kind, before);
    return stored;
  }

  storeInstance(tree: Tree, kind: KindName, object: Live): void {
    const found = tree.members.get(kind);
    const [before, member] = [found?.object, found ?? { kind, tree, object, results: [] }];
    // Runs are repeated for as long as a quota refuses them, and the fleet rests all the same.
    const isRepeat = tree.trouble === "has no result" && untimed(before) === untimed(object);
    member.object = this.#stamp(object, isRepeat);
    tree.members.set(kind, member);
    if (object.status?.revision) tree.codes[kind] = this.codeOf(object.status.revision);
    for (const each of this.watchers) each.instanceChanged?.(member, before);
  }

  endJob(member: Member, job: Job): void {
    [member.job, member.lastJob] = [undefined, job];
    if (job.outcome !== "has no result") member.results.push({ ...job, endMs: this.clock.nowMs });
    for (const each of this.watchers) each.jobEnded?.(member, job);
  }

  deleteTree(key: string): void {
    this.trees.delete(key);
    for (const each of this.watchers) each.otherChanged?.();
  }

  /** The window stays open for longer than any history lasts. */
  setWindow(namespace: string, opensInMinutes: number): void {
    const opensMs = (Math.floor(this.clock.nowMs / 60_000) + opensInMinutes) * 60_000;
    const [from = "", to = ""] = [0, 20].map((hours) => new Date(opensMs + hours * 3_600_000).toUTCString());
    this.windows.set(namespace, { opensMs, text: `${from.slice(0, 3)} ${from.slice(17, 22)}-${to.slice(17, 22)} UTC` });
    for (const each of this.watchers) each.otherChanged?.();
  }

  log(line: string): void {
    this.trace.push(`${((this.clock.nowMs - startMs) / 1000).toFixed(3).padStart(9)} ${line}`);
  }

  #stamp(object: Live, isRepeat = false): Live {
    if (!isRepeat) this.changedMs = this.clock.nowMs;
    return { ...object, metadata: { ...object.metadata, resourceVersion: `${++this.version}` } };
  }
}
