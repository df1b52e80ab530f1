import { type ApiServer, resourceOf } from "@slipway/apiserver/compat";
import { Catalog } from "@slipway/apiserver/generic";
import { applicationGroup, applicationVersion } from "../derived-names.ts";
import * as current from "../live-definitions.ts";
import { type BasicClient, completeClient } from "./client.ts";
import type { DefinitionSet } from "./definition-set.ts";

export interface LiveDefinitionsOptions
  extends Pick<current.LiveDefinitionsOptions, "flags" | "host" | "cozystackCompatibility"> {
  readonly client: BasicClient;
  readonly server: Pick<ApiServer, "catalog"> | Pick<ApiServer, "serve">;
  /** @deprecated Read `kinds` and `refused`, or watch the status of the definitions. */
  readonly onChange?: ((set: DefinitionSet) => void) | undefined;
}

export interface LiveDefinitions extends current.LiveDefinitions {
  /** @deprecated Use `kinds` and `refused`. */
  readonly current: DefinitionSet;
}

/**
 * Serves the kinds of all ApplicationDefinitions and follows their changes. A definition keeps its names, even across
 * restarts. If it becomes invalid, its last valid state is still served, and the problem is reported in its status and
 * an Event.
 *
 * Resolves once the existing definitions are served. Rejects if they cannot be read.
 */
export async function serveDefinitions(options: LiveDefinitionsOptions): Promise<LiveDefinitions> {
  const { server, flags, host, cozystackCompatibility, onChange } = options;
  const catalog = "catalog" in server ? server.catalog : new Catalog();
  let hasStarted = false;
  const setOf = (): DefinitionSet => ({ kinds: live.kinds, degraded: live.refused });
  const onSettled = (): void => {
    if (!hasStarted) return;
    if (!("catalog" in server)) {
      const kinds = catalog.kinds.filter(({ group }) => group === applicationGroup);
      server.serve(applicationGroup, applicationVersion, kinds.map(resourceOf));
    }
    onChange?.(setOf());
  };
  const client = completeClient(options.client);
  const live = await current.serveDefinitions({
    client,
    server: { catalog },
    flags,
    host,
    cozystackCompatibility,
    onSettled,
  });
  hasStarted = true;
  onSettled();
  return Object.defineProperty(live, "current", { get: setOf, enumerable: true }) as LiveDefinitions;
}
