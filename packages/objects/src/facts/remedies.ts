/**
 * Every command, flag and line of code that a message offers as a way on. Messages travel as text through statuses, so each remedy
 * has a form by which it is found again, and is never cut or folded. `tests/cli/remedies.slow.ts` follows each of them.
 */
import { shorten } from "../util/shorten.ts";

/** The most that a remedy can cost. `a check`: a hook, a proof or a window is skipped. `fields`: another manager loses its values. */
type RemedyCost = "nothing" | "an interruption" | "a check" | "fields" | "data";

export type RemedyName =
  | "KeepClaim"
  | "AllowUnmount"
  | "AllowDataPath"
  | "AllowPrune"
  | "AllowReplacement"
  | "RaisePruneLimit"
  | "KeepCrd"
  | "UnlabelCrd"
  | "UnannotateCrd"
  | "DisownCrd"
  | "DeleteGraphDefinition"
  | "ReleaseClaim"
  | "RepointClaim"
  | "ReleaseChild"
  | "ScaleDown"
  | "ForgetSecrets"
  | "EmptySecretKey"
  | "AdoptChild"
  | "RetryHook"
  | "SkipHook"
  | "RunInstallHooks"
  | "DeleteJobOrPod"
  | "RestartPods"
  | "CreateClass"
  | "Undo"
  | "SkipInstances"
  | "Resume"
  | "ApproveNow"
  | "Approve"
  | "DeleteMember"
  | "Recreate"
  | "NoHooks"
  | "Adopt"
  | "TakeFields"
  | "LeaveFields"
  | "AllowEmpty"
  | "NoPrune"
  | "PruneMore";

/** Each `…` is filled with words of a command, or with code. */
export const remedyTable: Readonly<Record<RemedyName, { readonly form: string; readonly cost: RemedyCost }>> = {
  KeepClaim: { form: "keepClaim(…);", cost: "nothing" },
  AllowUnmount: { form: 'annotate(…, { "slipway/unmount": … });', cost: "data" },
  AllowDataPath: { form: 'annotate(…, { "slipway/data-path": … });', cost: "data" },
  AllowPrune: { form: 'annotate(…, { "slipway/prune": "true" });', cost: "data" },
  AllowReplacement: { form: 'annotate(…, { "slipway/replace-on-change": "true" });', cost: "an interruption" },
  RaisePruneLimit: { form: "pruneLimit: 1", cost: "a check" },

  KeepCrd: {
    form: "kubectl annotate crd … --overwrite helm.sh/resource-policy=keep kustomize.toolkit.fluxcd.io/prune=disabled argocd.argoproj.io/sync-options=Prune=false,Delete=false",
    cost: "nothing",
  },
  UnlabelCrd: { form: "kubectl label crd … …-", cost: "a check" },
  UnannotateCrd: { form: "kubectl annotate crd … …-", cost: "a check" },
  DisownCrd: { form: "kubectl patch crd … --type merge -p …", cost: "fields" },
  DeleteGraphDefinition: { form: "kubectl delete resourcegraphdefinition …", cost: "an interruption" },

  ReleaseClaim: { form: "kubectl annotate … slipway/unmount=true", cost: "data" },
  RepointClaim: { form: "kubectl annotate … --overwrite slipway/data-path=…", cost: "data" },
  ReleaseChild: { form: "kubectl annotate … slipway/prune=true", cost: "data" },
  ScaleDown: { form: "kubectl scale statefulset …", cost: "data" },
  ForgetSecrets: { form: "kubectl annotate … slipway/generated-secret-", cost: "data" },
  EmptySecretKey: { form: "kubectl patch … --type merge -p …", cost: "data" },
  AdoptChild: { form: "kubectl annotate … slipway/adopt-into=…", cost: "fields" },
  RetryHook: { form: "kubectl annotate … slipway/hook=retry", cost: "nothing" },
  SkipHook: { form: "kubectl annotate … slipway/hook=skip", cost: "a check" },
  RunInstallHooks: { form: "kubectl annotate … slipway/hook=install", cost: "nothing" },
  DeleteJobOrPod: { form: "kubectl delete …", cost: "an interruption" },
  RestartPods: { form: "kubectl rollout restart …", cost: "an interruption" },
  CreateClass: { form: "echo … | kubectl create -f -", cost: "nothing" },

  Undo: { form: "slipway kinds undo …", cost: "nothing" },
  SkipInstances: { form: "slipway kinds resume … --skip …", cost: "nothing" },
  Resume: { form: "slipway kinds resume …", cost: "a check" },
  ApproveNow: { form: "slipway kinds approve … --now", cost: "a check" },
  Approve: { form: "slipway kinds approve …", cost: "nothing" },

  DeleteMember: { form: "--delete …", cost: "data" },
  Recreate: { form: "--recreate …", cost: "data" },
  NoHooks: { form: "--no-hooks", cost: "a check" },
  Adopt: { form: "--adopt", cost: "fields" },
  TakeFields: { form: "--on-conflict take", cost: "fields" },
  LeaveFields: { form: "--on-conflict give-up", cost: "nothing" },
  AllowEmpty: { form: "--allow-empty", cost: "a check" },
  NoPrune: { form: "--no-prune", cost: "nothing" },
  PruneMore: { form: "--prune-limit 1", cost: "a check" },
};

export interface Remedy {
  readonly name: RemedyName;
  /** Exactly what to run, pass or paste. */
  readonly text: string;
  readonly cost: RemedyCost;
}

/** A command has to end its sentence or clause. Words that a user has chosen need {@link shellWord}. */
export function remedy(name: RemedyName, ...parts: readonly string[]): string {
  const left = [...parts];
  return remedyTable[name].form.replaceAll("…", () => left.shift() ?? "");
}

/** Quotes a word for a POSIX shell, if it needs that. */
export function shellWord(word: string): string {
  return /^[\w@:./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

const word = String.raw`(?:[\w@/=-]+(?:[.:]+[\w@/=-]+)*|'[^']{0,300}'(?:\\''[^']{0,300}'){0,20})`;
const names = Object.keys(remedyTable) as readonly RemedyName[];

function patternOf(form: string): string {
  const hole = form.endsWith(";") ? "[^;]{1,1000}?" : form.startsWith("--") ? word : `${word}(?: ${word}){0,200}`;
  return `(${form.replace(/[(){}|]/g, "\\$&").replaceAll("…", hole)})`;
}

const anyRemedy = new RegExp(
  `(?<![\\w-])(?:${names.map((name) => patternOf(remedyTable[name].form)).join("|")})(?![\\w-])`,
  "g",
);

/** Splits a message into its remedies and the texts around them, of which there is one more. */
export function splitRemedies(message: string): {
  readonly texts: readonly string[];
  readonly remedies: readonly Remedy[];
} {
  const [texts, remedies]: [string[], Remedy[]] = [[], []];
  let done = 0;
  for (const { 0: text, index, ...groups } of message.matchAll(anyRemedy)) {
    const name = names.find((_, position) => groups[position + 1] !== undefined) as RemedyName; // one form has matched
    texts.push(message.slice(done, index));
    remedies.push({ name, text, cost: remedyTable[name].cost });
    done = index + text.length;
  }
  return { texts: [...texts, message.slice(done)], remedies };
}

/** A message may grow so much beyond its limit for the sake of its remedies. Further ones are left out whole. */
const maxRemedyLength = 4_000;
const minTextLength = 120;

/** As `shorten`, but it cuts only the texts between the remedies. */
export function shortenAroundRemedies(message: string, maxLength: number): string {
  if (message.length <= maxLength) return message;
  const { texts, remedies } = splitRemedies(shorten(message, 64_000));
  const kept: Remedy[] = [];
  let length = 0;
  for (const each of remedies) {
    length += each.text.length + minTextLength;
    if (length <= maxRemedyLength) kept.push(each);
  }
  if (kept.length === 0) return shorten(message, maxLength);
  const around = [
    ...texts.slice(0, kept.length),
    kept.length < remedies.length ? " (more is left out)" : (texts.at(-1) ?? ""),
  ];
  const each = Math.max(Math.floor(maxLength / around.length), minTextLength);
  return around.map((text, index) => shorten(text, each) + (kept[index]?.text ?? "")).join("");
}
