import type { Construct } from "constructs";
import type { ApiObject } from "./api-object.ts";
import { hooksOf } from "./helm-hooks.ts";
import { Include, type IncludedText, TEXT } from "./include.ts";
import { Names } from "./names.ts";
import { renderChart } from "./node/helm-cli.ts";

export interface HelmProps {
  /**
   * What `helm template` takes for a chart: a folder, an archive, a URL, or a name in a repository.
   * @example "./mysql"
   * @example "bitnami/redis"
   */
  readonly chart: string;
  /**
   * URL of the repository that has the chart.
   * @default - none
   */
  readonly repo?: string;
  /**
   * Version of the chart, or a range of them.
   * @default - the latest
   * @example "^2.0.0"
   */
  readonly version?: string;
  /** The namespace passed to Helm. It appears on objects only if the chart's templates set it. @default - none */
  readonly namespace?: string;
  /**
   * Name of the release.
   * @default - from the path of the scope, with the id
   */
  readonly releaseName?: string;
  /**
   * Values for the chart.
   * @default - those of the chart
   */
  readonly values?: { [key: string]: any };
  /**
   * Name or path of the program.
   * @default "helm"
   */
  readonly helmExecutable?: string;
  /**
   * Further flags for `helm template`, such as `--include-crds`: without it the objects of the chart's `crds` folder are
   * not rendered.
   * @default []
   */
  readonly helmFlags?: string[];
  /**
   * Take the last of several equal keys in a mapping, as helm does.
   * @default false, so different values are an error, and equal ones a warning
   */
  readonly allowDuplicateKeys?: boolean;
}

/** Helm refuses longer release names. */
const MAX_RELEASE_NAME_LENGTH = 53;

/** Includes the objects that `helm template` renders from a chart. */
export class Helm extends Include {
  readonly releaseName: string;

  /**
   * The objects include the chart's hooks and tests; see {@link Helm.hooks}.
   *
   * @throws {SlipwayError} `READ_FAILED` with Helm's output if it fails or cannot be run, and any error from `Include`.
   */
  constructor(scope: Construct, id: string, props: HelmProps) {
    const releaseName = props.releaseName ?? Names.toDnsLabel(scope, { maxLen: MAX_RELEASE_NAME_LENGTH, extra: [id] });
    const included: IncludedText = {
      url: `${props.chart} (rendered by helm)`,
      [TEXT]: renderChart({ ...props, releaseName }),
      ...(props.allowDuplicateKeys === undefined ? {} : { allowDuplicateKeys: props.allowDuplicateKeys }),
    };
    super(scope, id, included);
    this.releaseName = releaseName;
  }

  /**
   * The chart's hooks and tests, which Helm runs at specific times rather than keeping in the release. If applied with
   * the other objects, a deletion hook would run immediately.
   */
  get hooks(): ApiObject[] {
    return this.apiObjects.filter((object) => hooksOf({ metadata: object.metadata.toJson() }).length > 0);
  }
}
