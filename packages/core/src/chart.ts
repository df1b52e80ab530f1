import { Construct, type IConstruct } from "constructs";
import { ApiObject } from "./api-object.ts";
import { CHART, isMarked, mark } from "./marker.ts";
import { Names } from "./names.ts";
import { synthChart } from "./synth.ts";
import { chartOf } from "./tree.ts";

export interface ChartProps {
  /** The default namespace for objects in this chart. @default - none */
  readonly namespace?: string;
  /** Labels for all objects in this chart. An object's own labels take precedence. @default - none */
  readonly labels?: { [name: string]: string };
  /** Omit the hash suffix from generated names. They are then no longer guaranteed to be unique. @default false */
  readonly disableResourceNameHashes?: boolean;
}

/** Kubernetes appends eleven characters to a CronJob's name to name each Job. */
const MAX_CRON_JOB_NAME_LENGTH = 52;

/** A set of objects that are written together, with a namespace and labels of their own. */
export class Chart extends Construct {
  readonly namespace?: string;
  private readonly _labels?: { [name: string]: string };
  private readonly _disableResourceNameHashes?: boolean;

  /** Whether `x` is a chart of this or of another copy of the library, cdk8s included. */
  static isChart(x: any): x is Chart {
    return isMarked(x, CHART);
  }

  /** `Chart` itself recognises charts of other copies of the library, its subclasses only their own. */
  static override [Symbol.hasInstance](o: unknown): o is Chart {
    // biome-ignore lint/complexity/noThisInStatic: a subclass that inherits this is the case that matters
    return this === Chart ? Chart.isChart(o) : Function.prototype[Symbol.hasInstance].call(this, o);
  }

  /**
   * The nearest chart at or above `c`.
   * @throws {Error} when there is none.
   */
  static of(c: IConstruct): Chart {
    return chartOf(c) as Chart;
  }

  constructor(scope: Construct, id: string, props: ChartProps = {}) {
    super(scope, id);
    if (props.namespace !== undefined) this.namespace = props.namespace;
    this._labels = props.labels ?? {};
    this._disableResourceNameHashes = props.disableResourceNameHashes ?? false;
    mark(this, CHART);
  }

  /** A copy. */
  get labels(): { [name: string]: string } {
    return { ...this._labels };
  }

  /** The objects directly in this chart, not those in constructs or charts within. */
  get apiObjects(): ApiObject[] {
    return this.node.children.filter((child) => ApiObject.isApiObject(child));
  }

  /**
   * Generates a name from the construct path for an object without one: at most 63 characters, or 52 for a CronJob.
   *
   * Override this to customize names. The object's `kind` and `apiVersion` are available at this point, but `name` and
   * `metadata` are not.
   */
  generateObjectName(apiObject: ApiObject): string {
    const includeHash = !this._disableResourceNameHashes;
    return Names.toDnsLabel(
      apiObject,
      apiObject.kind === "CronJob" ? { includeHash, maxLen: MAX_CRON_JOB_NAME_LENGTH } : { includeHash },
    );
  }

  /** Orders this chart after `dependencies`, which may be charts, or constructs or objects in other charts. */
  addDependency(...dependencies: IConstruct[]): void {
    this.node.addDependency(...dependencies);
  }

  /**
   * Renders this chart's objects, dependencies first. Nested charts are not included.
   * @throws {Error} if a construct in the App is invalid, dependencies form a cycle, or an object cannot be rendered.
   */
  toJson(): any[] {
    return synthChart(this);
  }
}
