import { ApiStatusError } from "@slipway/objects";
import { expect, test } from "vitest";
import { WorkShares } from "./work-shares.ts";

/** What the clients order, in steps, and how long each is then told to wait, in seconds. */
function waits(orders: Readonly<Record<string, number>>, after = 1): Record<string, number> {
  const shares = new WorkShares();
  const accounts = Object.entries(orders).map(([client, steps]) => {
    const account = shares.accountOf(client);
    account.pay(steps);
    return [client, account] as const;
  });
  return Object.fromEntries(
    accounts.map(([client, account]) => {
      try {
        shares.requireShare(account, after * 1_000);
        return [client, 0];
      } catch (error) {
        if (!ApiStatusError.isApiStatusError(error) || error.status.code !== 429) throw error;
        return [client, error.status.details?.retryAfterSeconds ?? 0];
      }
    }),
  );
}

test("while there is enough for all, everybody gets what he orders", () => {
  expect(waits({ heavy: 9_000_000, light: 1_000 })).toEqual({ heavy: 0, light: 0 });
});

test("when there is not, those wait who have had more than their share", () => {
  expect(waits({ heavy: 20_000_000, light: 1_000 })).toEqual({ heavy: 6, light: 0 });
  expect(waits({ one: 9_000_000, other: 9_000_000, light: 1_000_000 })).toEqual({ one: 6, other: 6, light: 0 });
});

test("what somebody has ordered fades, and nobody waits longer than ten seconds for it", () => {
  expect(waits({ heavy: 100_000_000 })).toEqual({ heavy: 10 });
  expect(waits({ heavy: 100_000_000 }, 30)).toEqual({ heavy: 0 });
});
