import { JsonReporter, type TestCase, type TestModule } from "vitest/node";

/** What the runner keeps of each test file. */
export interface FileReport {
  readonly file: string;
  readonly hasPassed: boolean;
  /** With its imports. */
  readonly ms: number;
  /** The reason of each skipped test, apart from those that a mark or `-t` leaves out. */
  readonly skips: readonly string[];
}

/** Adds `files` to Vitest's JSON report. */
// biome-ignore lint/style/noDefaultExport: Vitest loads a reporter by its default export
export default class extends JsonReporter {
  override writeReport(report: string): Promise<void> {
    const { state, config } = this.ctx;
    const isChosen = ({ fullName, tags }: TestCase): boolean =>
      (config.testNamePattern?.test(fullName.replaceAll(" > ", " ")) ?? true) &&
      (config.tagsFilter?.every((tag) => tags.includes(tag)) ?? true);
    // An error outside of the tests may come from any file.
    const isSound = state.getUnhandledErrors().length === 0;
    const files = state.getTestModules().map(
      (module): FileReport => ({
        file: module.relativeModuleId,
        hasPassed: isSound && ["passed", "skipped"].includes(module.state()),
        ms: msOf(module),
        skips: [...module.children.allTests("skipped")].filter(isChosen).map(reasonOf),
      }),
    );
    return super.writeReport(JSON.stringify({ ...JSON.parse(report), files }));
  }
}

function msOf(module: TestModule): number {
  const { setupDuration, collectDuration, duration } = module.diagnostic();
  return setupDuration + collectDuration + duration;
}

/** A test gives its reason to `skip`, has a mark that skips it, or has "(needs …)" in a title. Any other test is named in full. */
function reasonOf(test: TestCase): string {
  const result = test.result();
  const note = result.state === "skipped" ? result.note : undefined;
  const mark = test.project.config.tags.find(({ name, skip }) => skip && test.tags.includes(name))?.description;
  const need = [...test.fullName.matchAll(/\((needs [^)]+)\)/g)].at(-1)?.[1];
  return `${test.module.relativeModuleId}: ${note ?? mark ?? need ?? test.fullName}`;
}
