import { expect, test } from "vitest";
import { causeOf } from "./pass-cause.ts";

const usual = {
  generation: 2,
  reconciled: 1,
  revision: "a",
  read: "labels",
  changed: [] as string[] | undefined,
  needs: undefined as string | undefined,
  indirect: "",
};

test.for<[Partial<typeof usual>, string]>([
  [{}, "edit"],
  ...["labels", "annotations", "secret", "observed", "lookup", "list"].map((sort): [object, string] => [
    { changed: [sort] },
    "indirect edit",
  ]),
  [{ changed: undefined }, "indirect edit"],
  [{ changed: undefined, read: "a sort to come" }, "indirect edit"],
  [{ changed: undefined, read: "secret" }, "edit"],
  [{ indirect: "2" }, "indirect edit"],
  [{ indirect: "3" }, "indirect edit"],
  [{ indirect: "4" }, "edit"],
  [{ indirect: "1" }, "edit"],
  [{ generation: 1, changed: ["labels"] }, "other"],
  [{ needs: "an address" }, "other"],
  [{ revision: "b" }, "revision"],
  [{ revision: "b", reconciled: 0 }, "other"],
])("with %j, the cause is: %s", ([change, cause]) => {
  const { generation, reconciled, revision, read, changed, needs, indirect } = { ...usual, ...change };
  const metadata = { generation, annotations: { "slipway/indirect-edit": indirect } };
  const instance = {
    apiVersion: "a/v1",
    kind: "App",
    metadata,
    status: { reconciled: { generation: reconciled, revision: "a" } },
  };
  const rendered = { needs, reads: [{ question: { sort: read } }], changed: changed && new Set(changed) };
  expect(causeOf(instance, revision, rendered as never)).toBe(cause);
});
