/** Findings on their way into `status.reconciled.findings`, and back. */

import { findingsFormat, storedFindingsOf } from "@slipway/deploy/engine";
import { byCodeUnit, conditionOf, type JsonObject, type KubernetesObject } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, keyOf, shortenAroundRemedies, splitOrigin } from "@slipway/objects/facts";
import type { SecretValues } from "@slipway/objects/secrets";
import type { Finding, Findings } from "../../record/findings.ts";
import { isManagedBy } from "../../record/owners.ts";
import type { PassContext } from "../context.ts";
import type { RankedFindings } from "./rank-findings.ts";
import { findingOnlyInforms, findingRows, sentencesOfFindings } from "./wording.ts";

const most = { findings: 30, ofOneReason: 10, characters: 500 } as const;

function mapFacts(finding: Finding, change: (text: string) => string): Readonly<Record<string, string>> {
  const { reason: _r, child: _c, from: _n, fault: _f, recheckMs: _m, ...facts } = finding;
  return Object.fromEntries(Object.entries<string>(facts).map(([name, text]) => [name, change(text)]));
}

/**
 * Masks the secrets in a finding. A render may make a name from one, so only a finding that informs about existing
 * objects keeps their names.
 */
export function maskFinding(finding: Finding, secrets: SecretValues): Finding {
  const mask = (text: string): string => secrets.mask(text);
  if (finding.reason === "ConditionFailing")
    return { ...finding, cause: mask(finding.cause), message: mask(finding.message) };
  if ("hooks" in finding) return { ...finding, hooks: mask(finding.hooks) };
  if (findingOnlyInforms(finding) && finding.reason !== "HookAwaitsChildren")
    return "message" in finding ? { ...finding, message: mask(finding.message) } : finding;
  const { child: ref } = finding;
  const child = ref && { ...ref, namespace: mask(ref.namespace), name: mask(ref.name) };
  return { ...finding, ...mapFacts(finding, mask), ...(child && { child }) };
}

/** The stored form of a pass's findings, or `undefined` if there is nothing to store. */
export function formatFindings({ findings = [], outcome }: RankedFindings): JsonObject | undefined {
  const brief = (text: string): string => shortenAroundRemedies(text, most.characters).toWellFormed();
  const some = [...groupBy(findings, ({ reason }) => reason).values()].flatMap((all) => all.slice(0, most.ofOneReason));
  const items = some.slice(0, most.findings).flatMap((finding) =>
    sentencesOfFindings([{ ...finding, from: undefined }]).map((message) => ({
      reason: finding.reason,
      effect: findingOnlyInforms(finding) ? "informs" : outcome.state === "stalled" ? "stalls" : "waits",
      ...(finding.child && { child: { ...finding.child, name: brief(finding.child.name) } }),
      ...(finding.from && { from: { ...finding.from } }),
      facts: mapFacts(finding, brief),
      message: brief(splitOrigin(message).text),
    })),
  );
  return items.length === 0 ? undefined : { format: findingsFormat, items };
}

function risingFindingsOf(instance: KubernetesObject): Findings {
  return storedFindingsOf(instance)
    .map(({ reason, child = refOf(instance), from, facts }) => ({ ...facts, reason, child, from }) as Finding) // the filter checks it
    .filter(
      ({ reason }) => Object.hasOwn(findingRows, reason) && (findingRows[reason].rises || findingRows[reason].isRemedy),
    );
}

/** What an instance goes on reporting while its passes do not get as far as its children. */
export function lastingFindingsOf(instance: KubernetesObject): Findings {
  return risingFindingsOf(instance).filter(
    ({ reason, from }) => (reason === "ClaimLeftBehind" || reason === "ClaimUnmounted") && from === undefined,
  );
}

type Family = Pick<PassContext, "parent" | "cached">;

/** Repeats what ready nested instances have found, and the remedies of all. One that is not ready is quoted while it is awaited. */
export function findingsOfNested({ parent, cached }: Family): Findings {
  return cached
    .filter((each) => storedFindingsOf(each).length > 0 && isManagedBy(parent, each))
    .sort((a, b) => byCodeUnit(keyOf(a), keyOf(b)))
    .flatMap((each) =>
      risingFindingsOf(each)
        .filter(({ reason }) => findingRows[reason].isRemedy || conditionOf(each, "Ready")?.status === "True")
        .map((finding) => ({ ...finding, from: finding.from ?? refOf(each) })),
    );
}

export function remediesOfNested(family: Family): Findings {
  return findingsOfNested(family).filter(({ reason }) => findingRows[reason].isRemedy);
}
