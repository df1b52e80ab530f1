/** Reads what `slipway kinds status KIND` and the dashboard show, with a user's rights. */
import { namespaces } from "@slipway/controller/kinds";
import type { KubeClient } from "@slipway/objects";
import { definitionStatusOf } from "../definition/definition-status.ts";
import type { KindDefinition } from "../definition/kind-definition.ts";
import { schedule } from "../release/decide/schedule.ts";
import type { KindFacts } from "../release/stored/kind.ts";
import { nameOfDefinition } from "../release/stored/links.ts";
import { kindPhaseOf } from "../release/stored/report.ts";
import { chooseRelease } from "../release/view/choose-release.ts";
import { describeRelease } from "../release/view/describe-release.ts";
import { releaseOffersFor } from "../release/view/offers.ts";
import type { ReleaseReading } from "../release/view/release-view.ts";
import { findRelease } from "./find-definition.ts";
import { readServedInstances } from "./read-kinds.ts";
import { unlessUnreadable } from "./read-linked.ts";

/** Reads how the release of a kind stands. `name` may be any kind of that release. */
export async function readRelease(
  name: string,
  client: KubeClient,
  now: Date,
  signal: AbortSignal,
): Promise<ReleaseReading> {
  const { definition: named, linked } = await findRelease(name, {}, client, signal);
  const lists = await Promise.all(
    linked.map((each) => readServedInstances(each, client, signal).catch(unlessUnreadable)),
  );
  const facts = linked.map((definition, index) => ({
    definition,
    instances: lists[index] ?? [],
    refusal: refusalOf(definition),
  }));
  const listed = await client.listMetadata(namespaces, { signal }).catch(unlessUnreadable);
  const byName = new Map(listed?.items.map(({ metadata }) => [metadata.name, metadata]));
  const all = schedule(facts, { nowMs: now.getTime(), findNamespace: (each) => byName.get(each) });
  const kinds = chooseRelease(named, linked);
  const view = describeRelease(kinds.map(nameOfDefinition), all, listed !== undefined);
  return {
    view,
    offers: releaseOffersFor(kinds.find((each) => nameOfDefinition(each) === view.lead.definition) ?? named, kinds),
    unreadable: linked.flatMap(({ spec }, index) => (lists[index] === undefined ? spec.kind : [])),
  };
}

function refusalOf(definition: KindDefinition): KindFacts["refusal"] {
  return kindPhaseOf(definition) === "Refused" && definitionStatusOf(definition).removesUsedField ? "field" : undefined;
}
