import { ApiStatusError } from "@slipway/objects";
import { expect, test } from "vitest";
import { createOnlyClient } from "./create-only.ts";

const forbidden = "failed expression: !has(object.metadata.resourceVersion)";

test.each([
  ["a built-in kind", "v1", undefined, true, ["1"]],
  ["a custom kind", "example.com/v1", undefined, true, [undefined]],
  ["a refused version", "v1", { code: 422, message: forbidden }, true, ["1", undefined]],
  ["a refused version, long after the check", "v1", { code: 422, message: forbidden }, false, ["1"]],
  ["a name that is taken", "v1", { code: 409, message: "the resourceVersion differs" }, true, ["1"]],
  ["another refusal", "v1", { code: 403, message: "exceeded quota" }, true, ["1"]],
])("the versions that are sent for %s", async (_, apiVersion, refusal, wasJustRead, wanted) => {
  const sent: unknown[] = [];
  const apply = async ({ metadata }: { metadata: { resourceVersion?: string } }) => {
    sent.push(metadata.resourceVersion);
    if (refusal && metadata.resourceVersion) throw new ApiStatusError(refusal as never);
  };
  const object = { apiVersion, kind: "Service", metadata: { name: "a" } };
  const isApplied = await createOnlyClient({ apply } as never, wasJustRead)
    .apply(object, { fieldManager: "test" })
    .then(
      () => true,
      () => false,
    );
  expect({ sent, isApplied }).toEqual({ sent: wanted, isApplied: refusal === undefined || wanted.length === 2 });
});
