import { prepareReturn } from "@slipway/kinds/operations";
import { createValue } from "@slipway/objects";
import { expect, test } from "vitest";
import { Platform } from "../release/linked/platform.ts";

const hold = { hold: ["bank"] };

test.for<[string, string, (platform: Platform) => Promise<void>]>([
  ["parent", "held", (platform) => platform.publish({ Shop: 0 }, 0, hold)],
  ["own namespace", "held", (platform) => platform.publish({ Store: 1 }, 0, hold)],
  ["parent", "paused", (platform) => platform.order("bank/b", {}, "Shop", { "slipway/paused": "true" })],
])("a rollback does not wait for an instance whose %s is %s", async ([, why, leaveOut]) => {
  await using platform = await (await Platform.start()).withShops("lab/a", "bank/b");
  await platform.publish({ Store: 1 });
  await platform.rest();
  await leaveOut(platform);
  await platform.rest();

  const lines: string[] = [];
  const input = { value: createValue(platform.definitionOf("Store")), instance: "", component: "", transformer: "" };
  const follow = await platform.time.during(
    prepareReturn([input], {
      client: platform.cluster.client,
      signal: new AbortController().signal,
      now: () => new Date(Date.now()),
      onProgress: (line) => void lines.push(line),
    }),
  );
  await platform.publish({ Store: 0 });
  await platform.rest();
  await platform.time.during(follow(5_000, (_kind, failure) => lines.push(failure)));
  expect(platform.releases("lab/a", "bank/b")).toBe("000 100");
  expect(lines).toEqual([`Store: bank/b-0 will return only when no longer ${why}`, "Store: 1 instance returned"]);
});
