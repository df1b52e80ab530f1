import { expect, test } from "vitest";
import { applyDiff, countCommands, readChapters } from "./chapters.ts";

const [firstHour = [], ...chapters] = readChapters();

test("the first hour asks its Site with the eighth command", () => {
  const last = firstHour.findIndex(({ text }) => text.startsWith("curl"));
  expect(countCommands(firstHour.slice(0, last + 1))).toBe(8);
});

test("chains, pipes and substitutions count as commands", () => {
  expect(countCommands([{ language: "sh", argument: "", text: "a && b | c\nd $(e); f\n", printed: "" }])).toBe(6);
});

test("every change fits the module as the earlier chapters leave it", () => {
  const texts = chapters.flat().flatMap(({ argument, text }) => (argument === "web-app.ts" ? text : []));
  expect(texts.reduce(applyDiff)).toContain("config.logLevel");
});

test("a hunk must fit whole lines in one place", () => {
  expect(applyDiff("a\nb\nc\n", "-a\n+$&\n@@\n+\n c\n")).toBe("$&\nb\n\nc\n");
  expect(() => applyDiff("ab\n", "-b\n")).toThrow("fits 0 places");
  expect(() => applyDiff("a\nb\na\n", "-a\n")).toThrow("fits 2 places");
});
