import { expect, test } from "vitest";
import { isAffected, isInOpenRelease } from "./blame.ts";

test.for([
  [{ state: "Changed" }, true],
  [{ state: "Unchanged" }, false],
  [{ state: "Edited" }, true],
  [{ state: "Edited", tree: { state: "Changed" } }, true],
  [{ state: "Edited", tree: { state: "Unchanged" } }, false],
] as const)("a leader that has made no check reads %j as affected: %s", ([change, expected]) => {
  const instance = { key: "a/x", revision: "new", change };
  expect(isAffected({ instance, kind: { latest: "new" } } as never)).toBe(expected);
});

test.for([
  { title: "its release is complete", latest: { revision: "old" }, isOpen: false },
  { title: "others wait for their windows", latest: { revision: "old", waves: 3 }, isOpen: true },
  {
    title: "its release began again for others",
    latest: { revision: "old", waves: 1, restartedAt: "later" },
    isOpen: false,
  },
  { title: "a fix has interrupted its wave", latest: { revision: "new" }, interrupted: ["a/x"], isOpen: true },
  { title: "another revision rolls out", latest: { revision: "new", waves: 3 }, isOpen: false },
])("whether an instance on the stable revision is in an open release, if $title", ({ latest, interrupted, isOpen }) => {
  expect(isInOpenRelease({ key: "a/x", revision: "old" }, { stable: "old", interrupted }, latest)).toBe(isOpen);
});
