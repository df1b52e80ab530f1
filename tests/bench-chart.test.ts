import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";

const bench = new URL("../bench/", import.meta.url);
const { drawChart } = await import(new URL("lib/chart.mjs", bench).href);
const read = (path: string) => readFileSync(new URL(path, bench), "utf8");
const published = new Map(
  readdirSync(new URL("results/", bench))
    .filter((file) => file.endsWith(".json"))
    .map((file) => [file.slice(0, -5), JSON.parse(read(`results/${file}`))]),
);

test("the published chart has every headline, and is that of the published results", () => {
  const { svg, missing } = drawChart(published);
  expect(missing).toEqual([]);
  expect(svg).toBe(read("figures.svg"));
});

test("a run without a peer leaves its headline out of the chart, and says so", () => {
  const rows = published.get("kinds").rows.filter(({ peerName }: { peerName: string }) => !peerName.includes("kro"));
  const { words, missing } = drawChart(new Map([...published, ["kinds", { rows }]]));
  expect(missing).toEqual(['results/kinds.json has no "converge" of 1000 against kro']);
  expect(words).not.toContain("kro");
  expect(words).toContain("List 7,000 objects");
});
