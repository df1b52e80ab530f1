/** Another program, or another major version of one, may not read the data that it finds, or may convert it for good. */
import { formatObjectKey, type KubernetesObject, type ObjectRef, objectsAt, textAt } from "@slipway/objects";
import { refOf } from "@slipway/objects/cluster";
import { groupBy, keyOf } from "@slipway/objects/facts";
import type { Change } from "../model/change.ts";
import type { Comparison, Consequence, ImageStep } from "./consequence.ts";
import { type Mount, mountsOf, podSpecOf } from "./mounts.ts";

/** A container that mounts claims. */
interface User {
  readonly workload: KubernetesObject;
  readonly name: string;
  readonly isInit: boolean;
  readonly image: string;
  readonly claims: readonly ObjectRef[];
}

export function findChangedImages({ before, after, changes = [], claims: existing }: Comparison): Consequence[] {
  const earlier = before.flatMap(usersIn);
  const later = earlier.length === 0 ? [] : after.flatMap(usersIn);
  const found = earlier.flatMap((user) => {
    const heirs = heirsOf(user, earlier, later);
    const heir = heirs.find(({ image }) => isSameRepository(image, user.image)) ?? heirs[0];
    if (heir === undefined) return [];
    const [from, to] = [user.image, isSame(user, heir) ? imageAfter(user, heir, changes) : heir.image];
    const step = stepBetween(from, to);
    const claims = sharedClaims(user, heir).filter((claim) => existing?.has(formatObjectKey(claim)) ?? true);
    if (step === undefined || claims.length === 0) return [];
    return { reason: "ImageChanged", ref: refOf(heir.workload), claims, from, to, step } as const;
  });
  // An init container often has the image of the server.
  const alike = groupBy(found, ({ ref, from, to }) => `${formatObjectKey(ref)} ${from} ${to}`);
  return [...alike.values()].map(([first]) => first);
}

/** What would change for the data of `lost` if the volume of `next` took its claim. */
export function imageChangeBetween(
  lost: Mount,
  next: Mount,
): { from: string; to: string; step: ImageStep } | undefined {
  const imagesAt = ({ workload, claim }: Mount): readonly string[] =>
    usersIn(workload).flatMap(({ isInit, claims, image }) =>
      !isInit && claims.some(({ name }) => name === claim.name) ? image : [],
    );
  const later = imagesAt(next);
  return imagesAt(lost).flatMap((from, index) => {
    // A sidecar may go without a successor.
    const to = later.find((each) => isSameRepository(from, each)) ?? (index === 0 ? later[0] : undefined) ?? from;
    const step = stepBetween(from, to);
    return step === undefined ? [] : { from, to, step };
  })[0];
}

function isSameRepository(a: string, b: string): boolean {
  return parseImage(a).repository === parseImage(b).repository;
}

function usersIn(workload: KubernetesObject): readonly User[] {
  const mounts = mountsOf(workload);
  return ["containers", "initContainers"].flatMap((list) =>
    objectsAt(podSpecOf(workload), list).flatMap((container) => {
      const used = [...objectsAt(container, "volumeMounts"), ...objectsAt(container, "volumeDevices")];
      const claims = mounts.flatMap(({ volume, claim }) => (used.some(({ name }) => name === volume) ? claim : []));
      const [name, image] = [textAt(container, "name"), textAt(container, "image")];
      return claims.length === 0 || image === ""
        ? []
        : { workload, name, isInit: list !== "containers", image, claims };
    }),
  );
}

/** The container itself if it keeps a claim, or else those that begin to mount one of its claims. */
function heirsOf(user: User, earlier: readonly User[], later: readonly User[]): readonly User[] {
  const shares = (other: User): boolean => sharedClaims(user, other).length > 0;
  const namesake = later.find((each) => isSame(user, each));
  if (namesake !== undefined && shares(namesake)) return [namesake];
  const fresh = later.filter(
    (each) => each.isInit === user.isInit && shares(each) && !earlier.some((old) => isSame(old, each) && shares(old)),
  );
  const moved = fresh.filter(({ name }) => name === user.name);
  return moved.length > 0 ? moved : fresh;
}

function isSame(a: User, b: User): boolean {
  return a.name === b.name && a.isInit === b.isInit && keyOf(a.workload) === keyOf(b.workload);
}

function sharedClaims(a: User, b: User): readonly ObjectRef[] {
  const keys = new Set(b.claims.map(formatObjectKey));
  return a.claims.filter((claim) => keys.has(formatObjectKey(claim)));
}

/** A webhook may rewrite the image, or another manager own it, so the dry run decides. */
function imageAfter(live: User, wanted: User, changes: readonly Change[]): string {
  if (live.image === wanted.image) return live.image;
  const change = changes.find(({ target }) => target.key === keyOf(wanted.workload));
  if (change?.action === "unchanged") return live.image;
  if (change?.action !== "change" && change?.action !== "adopt") return wanted.image;
  const found = change.differences.find(({ path }) => path.endsWith(`[name=${JSON.stringify(live.name)}].image`));
  return found?.change === "changed" ? String(found.after) : live.image;
}

function stepBetween(from: string, to: string): ImageStep | undefined {
  const [a, b] = [parseImage(from), parseImage(to)];
  if (a.digest !== undefined && a.digest === b.digest) return undefined;
  const isMajor = a.major !== b.major && a.major !== "" && b.major !== "";
  if (a.repository !== b.repository) return isMajor ? "both" : "repository";
  if (a.major === b.major) return undefined;
  return isMajor ? "major" : "unknown";
}

function parseImage(image: string): { repository: string; major: string; digest: string | undefined } {
  const [name = "", digest] = image.split("@");
  const [path = "", tag = ""] = name.split(/:(?=[^/:]*$)/);
  const repository = path.replace(/^(?:(?:index\.|registry-1\.)?docker\.io\/)?(?:library\/)?/, "");
  return { repository, major: majorOf(tag), digest };
}

/** Empty for a tag such as `latest`, a date or a commit. An extension's tag, as in `2.11-pg15`, has two versions. */
function majorOf(tag: string): string {
  const [, own] =
    /^(?:v|[a-z][a-z\d-]*-v?(?=\d+\.))?(?!\d{4}-\d\d-)(\d{1,4})(?:$|[._-]|alpha|beta|rc)/i.exec(tag) ?? [];
  const [, postgres] = /(?:^|[_-])p?pg(\d+)/.exec(tag) ?? [];
  return [own, postgres].filter(Boolean).join();
}
