import { JsonReporter, type TestCase } from "vitest/node";

/** Adds `skips` to Vitest's JSON report: the reason of each skipped test, apart from those that `-t` leaves out. */
// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter by its default export
export default class extends JsonReporter {
  override writeReport(report: string): Promise<void> {
    const { state, config } = this.ctx;
    const skips = state
      .getTestModules()
      .flatMap(({ children }) => [...children.allTests("skipped")])
      .filter(({ fullName }) => config.testNamePattern?.test(fullName.replaceAll(" > ", " ")) ?? true)
      .map(reasonOf);
    return super.writeReport(JSON.stringify({ ...JSON.parse(report), skips }));
  }
}

/** A test gives its reason to `skip`, or has "(needs …)" in a title. Any other test is named in full. */
function reasonOf(test: TestCase): string {
  const result = test.result();
  const note = result.state === "skipped" ? result.note : undefined;
  const need = [...test.fullName.matchAll(/\((needs [^)]+)\)/g)].at(-1)?.[1];
  return `${test.module.relativeModuleId}: ${note ?? need ?? test.fullName}`;
}
