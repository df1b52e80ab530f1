/** A claim can stay mounted while a container finds something else where it had its data. */
import { formatObjectKey, type JsonObject, objectsAt, textAt } from "@slipway/objects";
import { groupBy } from "@slipway/objects/facts";
import type { Comparison, Consequence } from "./consequence.ts";
import { ContainerInputs } from "./container-inputs.ts";
import { isAppliedBy, type Mount, mountsOf, podSpecOf } from "./mounts.ts";

/** The variables that say where a server has its data. Pointed elsewhere, it starts empty, and is ready. */
export const dataVariables: readonly string[] = [
  "PGDATA",
  "POSTGRESQL_DATA_DIR",
  "MYSQL_DATA_DIR",
  "MARIADB_DATA_DIR",
  "MONGODB_DATA_DIR",
  "REDIS_DATA_DIR",
  "ETCD_DATA_DIR",
  "KAFKA_LOG_DIRS",
  "RABBITMQ_MNESIA_BASE",
];

const pgData = "the variable PGDATA";

/** One entry of a container's `volumeMounts` or `volumeDevices`. */
interface Folder {
  readonly path: string;
  readonly subPath: string;
  readonly volume: JsonObject;
  /** One for each replica if the volume is a claim template, and none if it is no claim. */
  readonly mounts: readonly Mount[];
}

interface Container {
  readonly name: string;
  readonly image: string;
  readonly description: string;
  /** The key of its workload, and its name. */
  readonly id: string;
  readonly folders: readonly Folder[];
  readonly settings: Map<string, string>;
}

/** @param unmounted these have a consequence of their own */
export function findMovedData(
  { before, after, manager }: Comparison,
  unmounted: readonly Mount[],
): readonly Consequence[] {
  if (before.every((each) => mountsOf(each).length === 0)) return [];
  const [earlier, later] = [ContainerInputs.of(before).map(containerOf), ContainerInputs.of(after).map(containerOf)];
  addImageDefault(earlier, later);
  addImageDefault(later, earlier);
  const [known, byId] = [new Set(earlier.map(({ id }) => id)), new Map(later.map((each) => [each.id, each]))];
  const fresh = later.filter(({ id, folders }) => !known.has(id) && folders.length > 0);
  const gone = new Set(unmounted.map(({ claim }) => formatObjectKey(claim)));
  const isOurs = (mount: Mount): boolean => isAppliedBy(manager, mount) && !gone.has(formatObjectKey(mount.claim));
  const found = earlier.flatMap((container) =>
    container.folders
      .filter(({ mounts }) => mounts.length > 0 && mounts.every(isOurs))
      .flatMap((folder) => {
        const namesake = byId.get(container.id);
        const verdicts = (namesake ? [namesake] : heirsOf(container, folder, fresh)).map((next) => [
          ...compareFolder(folder, container, next),
          ...compareSettings(folder, container, next),
        ]);
        return verdicts.some(({ length }) => length === 0) ? [] : (verdicts[0] ?? []);
      }),
  );
  // Several containers of a pod often have the same mounts.
  const idOf = (each: Consequence): string =>
    `${each.reason} ${formatObjectKey(each.ref)} ${"path" in each && each.path} ${"setting" in each && each.to}`;
  return [...groupBy(found, idOf).values()].map(([first]) => first);
}

/** If only one side of a change sets PGDATA, its containers have the image's value on the other side. */
function addImageDefault(side: readonly Container[], otherSide: readonly Container[]): void {
  if (side.some(({ settings }) => settings.has(pgData))) return;
  const given = new Map(otherSide.map(({ id, settings }) => [id, settings.get(pgData)]));
  for (const { id, image, settings } of side) {
    const other = given.get(id);
    if (other !== undefined) settings.set(pgData, defaultPgData(image, other));
  }
}

/** From version 18, PostgreSQL's image has a folder for each version. Where the tag names none, the given folder may. */
function defaultPgData(image: string, given: string): string {
  const [, major = 0] =
    /:(?:pg)?(\d\d)\b[^/]*$/.exec(image) ?? /^\/var\/lib\/postgresql\/(\d+)\/docker/.exec(given) ?? [];
  return Number(major) >= 18 ? `/var/lib/postgresql/${major}/docker` : "/var/lib/postgresql/data";
}

/** The new containers that may be a renamed one, or one of a renamed workload. Each of them has its claim. */
function heirsOf({ name }: Container, folder: Folder, fresh: readonly Container[]): readonly Container[] {
  const isServed = ({ mounts }: Folder): boolean => mounts.some((each) => each.isServed);
  const heirs = fresh.filter(({ folders }) =>
    folders.some((each) => isSameClaim(each, folder) && isServed(each) === isServed(folder)),
  );
  const namesakes = heirs.filter((each) => each.name === name);
  return namesakes.length > 0 ? namesakes : heirs;
}

/** Looks at the folder's own path, and at each path below it where the next container mounts something. */
function compareFolder(folder: Folder, container: Container, next: Container): readonly Consequence[] {
  const paths = new Set([folder.path, ...next.folders.map(({ path }) => path)]);
  return [...paths]
    .filter((path) => serverOf(container, path) === folder)
    .flatMap((path) => {
      const server = serverOf(next, path);
      const at = (mount: Mount) => ({ ref: mount.claim, mount, container: next.description, path }) as const;
      return folder.mounts.flatMap((mount): Consequence[] => {
        const [other] = server?.mounts ?? [];
        if (server !== undefined && isSameClaim(server, folder)) {
          const [from, to] = [subPathAt(folder, path), subPathAt(server, path)];
          return from === to ? [] : [{ reason: "SubPathChanged", ...at(mount), from, to }];
        }
        if (other !== undefined) return [{ reason: "ClaimCovered", ...at(mount), by: other.claim.name }];
        if (server !== undefined && isWithin(server.path, folder.path)) {
          return isSettingsFile(server) && path !== folder.path
            ? []
            : [{ reason: "ClaimHidden", ...at(mount), by: textAt(server.volume, "name") }];
        }
        const to = next.folders.flatMap((each) => (isSameClaim(each, folder) ? each.path : []));
        return [{ reason: "ClaimMoved", ...at(mount), to }];
      });
    });
}

/** A setting such as PGDATA says where in a claim the program looks. */
function compareSettings(folder: Folder, container: Container, next: Container): readonly Consequence[] {
  return [...container.settings].flatMap(([setting, text]) => {
    const isKnown = dataVariables.some((name) => setting === `the variable ${name}`);
    const changed = (
      reason: "DataFolderChanged" | "DataPathChanged",
      to: string,
      isOnNoClaim = false,
    ): readonly Consequence[] =>
      folder.mounts.map((mount) => ({
        reason,
        ref: mount.claim,
        mount,
        container: next.description,
        path: clean(text),
        setting,
        to,
        isOnNoClaim,
      }));
    // The image may well have the same folder, so this is no reason to refuse.
    if (isKnown && !next.settings.has(setting))
      return serverOf(container, clean(text)) === folder ? changed("DataPathChanged", "the image's default") : [];
    const texts = [text, next.settings.get(setting) ?? ""];
    if (setting.startsWith("argument") || !texts.every((each) => /^\/\S*$/.test(each))) return [];
    const [path = "", to = ""] = texts.map(clean);
    if (serverOf(container, path) !== folder) return [];
    const server = serverOf(next, to);
    const isInClaim = server !== undefined && isSameClaim(server, folder);
    if (isInClaim && subPathAt(server, to) === subPathAt(folder, path)) return [];
    // Under an unchanged value, it is the mounts that have changed, and those have consequences of their own.
    if (path === to && !(isKnown && (isInClaim || server === undefined))) return [];
    return changed(isKnown ? "DataFolderChanged" : "DataPathChanged", to, !server?.mounts.length);
  });
}

/** The innermost mount that a path lies in. */
function serverOf({ folders }: Container, path: string): Folder | undefined {
  return folders.filter((each) => isWithin(path, each.path)).sort((a, b) => b.path.length - a.path.length)[0];
}

function isWithin(path: string, folder: string): boolean {
  return folder === "/" || `${path}/`.startsWith(`${folder}/`);
}

/** Where a path of the container is in the folder's volume. */
function subPathAt({ path: top, subPath }: Folder, path: string): string {
  return clean(`${subPath}/${path.slice(top.length)}`).slice(1);
}

function isSameClaim(a: Folder, b: Folder): boolean {
  const keys = new Set(a.mounts.map(({ claim }) => formatObjectKey(claim)));
  return b.mounts.some(({ claim }) => keys.has(formatObjectKey(claim)));
}

/** Programs often want a file of settings among their data. */
function isSettingsFile({ subPath, volume }: Folder): boolean {
  return subPath !== "" && ["configMap", "secret", "projected", "downwardAPI"].some((source) => source in volume);
}

function containerOf(inputs: ContainerInputs): Container {
  const { name, id, spec, workload } = inputs;
  const [volumes, all] = [objectsAt(podSpecOf(workload), "volumes"), mountsOf(workload)];
  const folders = [...objectsAt(spec, "volumeMounts"), ...objectsAt(spec, "volumeDevices")].map((each) => ({
    path: clean(textAt(each, "mountPath") || textAt(each, "devicePath")),
    subPath: inputs.subPathOf(each),
    volume: volumes.find((volume) => volume.name === each.name) ?? { name: each.name ?? "" },
    mounts: all.filter(({ volume }) => volume === each.name),
  }));
  const description = `the container ${name} of ${workload.kind}/${workload.metadata.name}`;
  return { name, image: textAt(spec, "image"), description, id, folders, settings: new Map(inputs.settings()) };
}

/** `/data/`, `data` and `/srv/../data` are the same folder. */
function clean(path: string): string {
  const steps: string[] = [];
  for (const step of path.split("/")) {
    if (step === "..") steps.pop();
    else if (step !== "" && step !== ".") steps.push(step);
  }
  return `/${steps.join("/")}`;
}
