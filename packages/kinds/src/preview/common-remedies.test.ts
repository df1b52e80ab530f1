import { expect, test } from "vitest";
import { withCommonRemedies } from "./common-remedies.ts";

const shown = (messages: Record<string, string>) =>
  withCommonRemedies(
    Object.entries(messages).map(([name, message]) => ({
      instance: `n/${name}`,
      changes: [],
      failure: { reason: "NotAllowed", message, isNew: true },
    })),
  ).map(({ failure }) => failure.message);

test("one line releases the same claim of all instances, and no other claim", () => {
  const refusal = (path: string, pattern: string) =>
    `it loses ${path}, so use annotate("Deployment", { "slipway/unmount": "${pattern}" });`;
  const [both, other] = [refusal("/data", "{name}-db,{name}"), refusal("/logs", "{name}-logs")];
  expect(shown({ shop: refusal("/data", "{name}-db"), "my-db": refusal("/data", "{name}"), wiki: other })).toEqual([
    both,
    both,
    other,
  ]);
});

test("an instance with one StatefulSet gets the selector that another needs, if that fits", () => {
  const refusal = (name: string, selector: string) =>
    `StatefulSet/n/${name} cannot change: annotate("StatefulSet${selector}", { "slipway/replace-on-change": "true" });`;
  const [blog, wiki] = [refusal("blog-db", "/*-db"), refusal("cache", "")];
  expect(shown({ shop: refusal("shop-db", ""), blog, wiki })).toEqual([refusal("shop-db", "/*-db"), blog, wiki]);
});

test.for(["{name}-web", "web-{name}", "{name}-{name}"])(
  "an instance named web gets the others' line for %s",
  (pattern) => {
    const line = (claim: string) => `annotate("Deployment", { "slipway/unmount": "${claim}" });`;
    const previews = [
      { instance: "a/web", failure: { message: line("{name}-{name}") } },
      { instance: "a/shop", failure: { message: line(pattern) } },
    ];
    const messages = withCommonRemedies(previews as never).map(({ failure }) => failure?.message);
    expect(messages).toEqual([line(pattern), line(pattern)]);
  },
);
