/** Guesses which new volume takes the place of each lost one. The guess only chooses the line that a refusal shows. */
import { type Mount, podSpecOf } from "@slipway/deploy/engine";
import { objectsAt, textAt } from "@slipway/objects";
import { groupBy, keyOf } from "@slipway/objects/facts";

const idOf = ({ workload, volume, claim, isFromTemplate }: Mount): string =>
  isFromTemplate ? `${keyOf(workload)} ${volume}` : claim.name;

/**
 * Returns the new volumes that fit a lost one best. Several are equally likely, and none is left if other lost volumes fit them better.
 *
 * @param all the lost mounts, which include `lost`
 * @param gained the wanted mounts of claims that are not mounted yet
 */
export function successorVolumesOf(lost: Mount, all: readonly Mount[], gained: readonly Mount[]): readonly Mount[] {
  const volumesOf = (mounts: readonly Mount[]): readonly Mount[] =>
    [
      ...groupBy(
        mounts.filter(({ isServed }) => isServed === lost.isServed),
        idOf,
      ).values(),
    ].map(([first]) => first);
  const offered = volumesOf(gained);
  let pairs = volumesOf(all).flatMap((from) => offered.map((to) => ({ from, to, score: likeness(from, to) })));
  for (;;) {
    const top = Math.max(...pairs.map(({ score }) => score));
    const best = pairs.filter(({ score }) => score === top);
    const own = best.filter(({ from }) => idOf(from) === idOf(lost));
    const [taken] = best;
    if (own.length > 0 || taken === undefined) return own.map(({ to }) => to);
    pairs = pairs.filter(({ from, to }) => from !== taken.from && to !== taken.to);
  }
}

function likeness(lost: Mount, next: Mount): number {
  const share = (of: (mount: Mount) => readonly string[]): number =>
    Number(of(lost).some((each) => of(next).includes(each)));
  const containersOf = ({ workload, volume }: Mount) =>
    objectsAt(podSpecOf(workload), "containers").filter((each) =>
      objectsAt(each, "volumeMounts").some(({ name }) => name === volume),
    );
  return (
    4 * share(({ paths }) => paths) +
    4 * share(({ workload }) => [workload.metadata.name ?? ""]) +
    3 * share((mount) => containersOf(mount).map((each) => textAt(each, "image").replace(/^.*\/|[:@].*$/g, ""))) +
    2 * share(({ volume }) => [volume]) +
    share((mount) => containersOf(mount).map((each) => textAt(each, "name")))
  );
}
