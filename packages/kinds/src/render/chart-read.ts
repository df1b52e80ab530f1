/** A Helm chart as one of a render's reads. */
import { type Compiled, diffObjects, type JsonObject, jsonEquals, type KubernetesObject } from "@slipway/objects";
import type { Capabilities, KindSpec } from "../definition/kind-definition.ts";
import { listSome } from "../definition/names.ts";
import type { ChartRelease } from "../guest/protocol.ts";
import { describeChild } from "./forbidden-child.ts";

export interface AskedChart extends ChartRelease {
  /** The packed chart, as a data URL. */
  readonly archive: string;
  /** The chart's name and version. */
  readonly label: string;
}

export interface ChartRequest extends AskedChart {
  readonly capabilities: Capabilities;
  /** The digest that this request has had before. Output that has it again needs no second run. */
  readonly expected?: string | undefined;
  /** Whether helm runs only once, so that the output has neither `repeated` nor `upgradeJobs`. @default false */
  readonly isOnce?: boolean | undefined;
  /** Whether the output has `templates`. @default false */
  readonly namesTemplates?: boolean | undefined;
  /** Whether no tenant waits for the output. @default false */
  readonly isRoutine?: boolean | undefined;
}

export interface ChartOutput {
  readonly objects: readonly KubernetesObject[];
  /** The template of each object, such as `shop/templates/web.yaml`. */
  readonly templates?: readonly string[] | undefined;
  /** What the second run of helm gave, if that was different. */
  readonly repeated?: readonly KubernetesObject[] | undefined;
  /** The Jobs whose names follow `.Release.Revision`, so that Helm would run them at every upgrade. @default none */
  readonly upgradeJobs?: readonly string[] | undefined;
  /** A digest of what both runs of helm agree on. */
  readonly digest: string;
}

/** Values that a kind passes, that the chart's earlier version has declared, and without which the output is the same. */
export interface IgnoredChartValues {
  /** The chart's name and version. */
  readonly chart: string;
  /** The paths of the ignored values, such as `auth.password`. */
  readonly paths: readonly string[];
}

/** The names that are never masked. Charts put their own and the Helm release's into Secrets, and masking would garble messages. */
export function publicNamesOf({ charts }: KindSpec, instance: string): readonly string[] {
  return charts === undefined ? [] : [...charts, instance];
}

interface Result {
  readonly children: readonly Compiled[];
  readonly status: JsonObject;
}

/**
 * Says what differs between the renders with helm's first and second output, if anything does.
 *
 * @param second absent if that render has not come to an end
 */
export function findRandomOutput(first: Result, second: Result | undefined): string | undefined {
  const fields =
    second?.children.length === first.children.length
      ? [
          ...first.children.flatMap((child, index) => differingFields(child, second.children[index] as Compiled)),
          ...(jsonEquals(first.status, second.status) ? [] : ["the status"]),
        ]
      : ["the list of children"];
  if (fields.length === 0) return undefined;
  return (
    `${listSome(fields, "; ", 5)}: this differs between two runs of helm, and every render must give the same children. ` +
    "Pass secret() for the value that the chart generates, or patch the field. In a kind, the chart's lookup finds nothing."
  );
}

function differingFields(first: Compiled, second: Compiled): string[] {
  const [before, after] = [first.value.toJSON() as JsonObject, second.value.toJSON() as JsonObject];
  if (jsonEquals(before, after)) return [];
  const paths = diffObjects(before, after, { showSecrets: true }).map(({ path }) => path);
  return [`${describeChild(first)}: ${listSome(paths)}`];
}
