import type { JsonObject, ObjectRef } from "@slipway/objects";
import { expect, onTestFinished } from "vitest";
import { kinds, type Live, type Platform, patience } from "./platform.ts";

export const policy = (value: string) => ({ "helm.sh/hook-delete-policy": value });

/** The kind of `modules/hooked.ts`, with the Jobs that were ever created in its namespace. */
export async function hookScene(platform: Platform, innerGroup = "inner.example", edit = (text: string) => text) {
  const { admin } = platform;
  const kind = await platform.publish("hooked", { edit: (text) => edit(text).replaceAll("inner.example", innerGroup) });
  const { namespace } = kind;
  const jobs: Live[] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const { resourceVersion } = await admin.list(kinds.job, { namespace });
  void (async () => {
    for await (const event of admin.watch(kinds.job, { namespace, resourceVersion, signal: stop.signal }))
      if (event.type === "ADDED") jobs.push(event.object);
  })().catch(() => {});
  const ref = kind.at(kind.kind, "shop");
  const set = (at: ObjectRef, path: string, value: JsonObject | string | boolean) =>
    admin.patch(at, [{ op: "add", path, value }]);
  const warnings = async (where = namespace) =>
    (await admin.list(kinds.event, { namespace: where })).items
      .filter(({ reason, type }) => reason === "HookSkipped" && type === "Warning")
      .map(({ message }) => message)
      .join("\n");
  return {
    admin,
    kind,
    ref,
    jobs,
    set,
    warnings,
    /** Expects that exactly these Jobs were created since the last call. */
    async ran(...names: string[]) {
      await expect.poll(() => jobs.map(({ metadata }) => metadata.name?.replace("shop-", "")), patience).toEqual(names);
      return jobs.splice(0);
    },
    resume: (id: string) => set(kind.at(kinds.job, `shop-${id}`), "/spec/suspend", false),
    ask: (request: string) => set(ref, "/metadata/annotations/slipway~1hook", request),
    note: async () => (await kind.child(kinds.configMap, "shop-main"))?.data.note,
  };
}
