import type { KubeClient, ObjectRef, RequestOptions } from "@slipway/objects";

interface LogOptions extends RequestOptions {
  readonly container: string;
  /** Whether to read the run before the last restart. */
  readonly previous: boolean;
  readonly tailLines: number;
  readonly limitBytes: number;
}

/** A client over HTTP can also read the end of a container's log. An in-process one cannot. */
export interface LogClient extends KubeClient {
  readonly readLog?: ((pod: ObjectRef, options: LogOptions) => Promise<string>) | undefined;
}
