import fc from "fast-check";
import { expect, test } from "vitest";
import { InformerStore } from "../../../../controller/src/informer-store.ts";
import { InstanceCache, packInstance } from "./instance-cache.ts";

const revisions = ["", "old", "new"];
const events = fc.record({
  type: fc.constantFrom("changed", "deleted", "wrote", "listing", "listed", "complete"),
  name: fc.constantFrom("a", "b", "c"),
  uid: fc.constantFrom("first", "second"),
  version: fc.integer({ min: 1, max: 9 }).map(String),
  revision: fc.constantFrom(...revisions),
  ready: fc.constantFrom("True", "False"),
});

test("the indexes agree with the cache, in whatever order writes, watch events and lists arrive", () => {
  fc.assert(
    fc.property(fc.array(events, { maxLength: 40, size: "max" }), (history) => {
      const store = new InformerStore();
      const cache = new InstanceCache(store);
      for (const { type, name, uid, version, revision, ready } of history) {
        const metadata = { namespace: "x", name, uid: `${name}-${uid}`, resourceVersion: version };
        const instance = {
          apiVersion: "v1",
          kind: "Site",
          metadata,
          status: { revision, conditions: [{ type: "Ready", status: ready }] },
        };
        if (type === "wrote") cache.wrote(instance);
        else if (type === "changed" || type === "deleted") store[type](packInstance(instance));
        else store[type]?.(version);
        expect(cache.unready).toEqual(new Set(cache.summaries().flatMap(({ key, isReady }) => (isReady ? [] : key))));
        const running = cache.summaries().map((each) => each.revision);
        expect(new Set(cache.revisions.inUse())).toEqual(new Set(running));
        expect(revisions.map((each) => cache.revisions.counts(each))).toEqual(
          revisions.map((each) => ({
            instances: running.length,
            updatedInstances: running.filter((other) => other === each).length,
          })),
        );
      }
    }),
  );
});
