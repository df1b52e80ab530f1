import { type Resource, type RestStorage, resourceOf } from "@slipway/apiserver/compat";
import type { Definition } from "../definition.ts";
import { applicationKind } from "../kind.ts";
import type { ApplicationOptions } from "../lifecycle.ts";
import { Releases } from "../releases/releases.ts";
import { type BasicClient, completeClient } from "./client.ts";
import type { DefinitionSet } from "./definition-set.ts";
import { describedKind } from "./described-kind.ts";

/** Long enough for the watch that follows a list. A later one may get 410, and its client lists again. */
const idleMs = 5_000;

type Storage = Required<RestStorage>;

/** @deprecated Use `applicationKind` with `Releases`. */
export function createApplicationStorage(
  definition: Definition,
  client: BasicClient,
  options: ApplicationOptions,
): RestStorage {
  // Nobody disposes of a storage, so its cache follows the cluster only while requests keep coming.
  let open: { readonly releases: Releases; readonly storage: Storage } | undefined;
  let users = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const enter = (): Storage => {
    clearTimeout(timer);
    users++;
    if (open === undefined) {
      const host = { logError: () => {}, ...options.host };
      const releases = new Releases({ client: completeClient(client), host });
      open = { releases, storage: resourceOf(applicationKind(definition, releases, options)).storage as Storage };
    }
    return open.storage;
  };
  const leave = (): void => {
    if (--users > 0) return;
    timer = setTimeout(() => {
      open?.releases[Symbol.dispose]();
      open = undefined;
    }, idleMs);
    timer.unref?.();
  };
  return {
    get: (...asked) =>
      enter()
        .get(...asked)
        .finally(leave),
    list: (...asked) =>
      enter()
        .list(...asked)
        .finally(leave),
    create: (...asked) =>
      enter()
        .create(...asked)
        .finally(leave),
    update: (...asked) =>
      enter()
        .update(...asked)
        .finally(leave),
    delete: (...asked) =>
      enter()
        .delete(...asked)
        .finally(leave),
    async *watch(...asked) {
      try {
        yield* enter().watch(...asked);
      } finally {
        leave();
      }
    },
  };
}

/** @deprecated Use `applicationKind` with `Releases`. */
export function applicationResources(set: DefinitionSet, client: BasicClient, options: ApplicationOptions): Resource[] {
  return set.kinds.map((each) => applicationResource(each, createApplicationStorage(each, client, options)));
}

/** @deprecated Use `applicationKind` with an `ApplicationBackend`. */
export function applicationResource(definition: Definition, storage: RestStorage): Resource {
  return { ...resourceOf(describedKind(definition)), storage };
}
