import { expect, test } from "vitest";
import { isProvisionalRender, listsAllChildren, renderExtentOf } from "./extent.ts";

test.for([
  [{}, { listsAll: true, runsHooks: true }],
  [{ lacksValue: true }, { listsAll: false, runsHooks: false }],
  [{ lacksKind: true }, { listsAll: false, runsHooks: true }],
  [{ isPostponed: true }, { listsAll: true, runsHooks: false }],
  [
    { isPostponed: true, lacksKind: true },
    { listsAll: false, runsHooks: false },
  ],
] as const)("a render with %o: %o", ([gaps, expected]) => {
  const extent = renderExtentOf({ lacksValue: false, lacksKind: false, isPostponed: false, ...gaps });
  expect({ listsAll: listsAllChildren({ extent }), runsHooks: !isProvisionalRender({ extent }) }).toEqual(expected);
});
