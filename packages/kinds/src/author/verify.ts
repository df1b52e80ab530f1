import { ApiObject, type ApiObjectProps, Chart } from "@slipway/core";
import { testsAmong } from "../guest/chart-tests.ts";
import { type AnyConstruct, currentRender } from "../guest/render-state.ts";
import { markAction } from "./mark-action.ts";

/**
 * Makes a Job a verification, which tries the instance as a user would. A release runs it before and after it changes the instance's
 * tree, and stops if it passed before and fails afterwards. It runs many times, so it must leave nothing behind.
 *
 * @example
 * verify(new Job(chart, "request", …)); // by hand: slipway kinds run site/shop verify
 * verify(redis); // the tests of an imported Helm chart
 */
export function verify(job: Chart["node"]["root"]): void {
  if (job?.node === undefined) throw new Error("verify takes a construct, such as verify(job).");
  for (const object of testsOf(job) ?? [jobOf(job)]) markAction(object, `verify.${nameOf(job)}`);
}

function jobOf(construct: AnyConstruct): ApiObject {
  const object = ApiObject.of(construct);
  if (object.apiGroup === "batch" && object.kind === "Job") return object;
  throw new Error(`verify cannot take ${object.kind}/${object.name}. Give it a Job, or a Helm chart with tests.`);
}

/** Adds the tests of a Helm chart to its construct. Returns `undefined` for any other construct. */
function testsOf(construct: AnyConstruct): readonly ApiObject[] | undefined {
  const release = currentRender("verify").charts.get(construct.node.path)?.();
  if (release === undefined) return undefined;
  // Two charts may have the same Helm release, and the name of a Job has at most 63 characters.
  const prefix = `${release.releaseName}-${nameOf(construct)}`.slice(0, 55).replace(/-$/, "");
  const tests = testsAmong(release.objects, prefix);
  if (!tests.some(({ kind }) => kind === "Job"))
    throw new Error(
      `the chart "${construct.node.id}" has no tests with these values. Switch them on, or give verify a Job.`,
    );
  return tests.map(({ metadata, ...rest }) => {
    const props = { ...rest, metadata: { ...metadata, namespace: metadata.namespace || release.namespace } };
    return new ApiObject(
      construct,
      `${metadata.name}-${rest.kind.toLowerCase()}-test`,
      props as unknown as ApiObjectProps, // helm's output is plain JSON
    );
  });
}

/** The name of a verification: its construct's path without the instance's name, so that a release can compare many instances. */
function nameOf(job: AnyConstruct): string {
  const words = (text: string): string => `-${text}-`.toLowerCase().replace(/[^a-z0-9]+/g, "-");
  const path = job.node.path.slice(Chart.of(job).node.path.length);
  const [whole, own] = [words(path), words(currentRender("verify").name)];
  const name = whole.startsWith(own) && whole !== own ? whole.slice(own.length) : whole;
  return name.slice(-50).replace(/^-|-$/g, "") || "job";
}
