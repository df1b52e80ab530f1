import { kindDefinitionKind } from "@slipway/kinds/definitions";
import { expect, test } from "vitest";
import { isControllerAbsent } from "./controller.ts";

function isAbsentWith(lease: () => object | undefined): Promise<boolean> {
  const client = {
    kinds: async () => [kindDefinitionKind],
    listMetadata: async () => ({ items: [{}] }),
    get: async () => lease(),
  };
  return isControllerAbsent(client as never, new AbortController().signal);
}

test("a controller that renews its Lease is there, although the dashboard's clock is an hour ahead", async () => {
  const renewTime = (): string => new Date(Date.now() - 3_600_000).toISOString();
  const lease = (): object => ({ spec: { holderIdentity: "a", leaseDurationSeconds: 15, renewTime: renewTime() } });
  expect(await isAbsentWith(lease)).toBe(false);
});

test("without a Lease, the controller is absent", async () => {
  expect(await isAbsentWith(() => undefined)).toBe(true);
});
