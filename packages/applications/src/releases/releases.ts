import type { ApplicationBackend, ChangeSink, KindBackend } from "../backend.ts";
import type { Definition } from "../definition.ts";
import { Applications, releaseOf } from "./applications.ts";
import { storedValues } from "./release.ts";
import { ReleaseCache } from "./release-cache.ts";
import { ApplicationStore } from "./store.ts";

/** Stores applications as HelmReleases. All application kinds share one, and with it one cache. */
export class Releases extends ReleaseCache implements ApplicationBackend {
  open(definition: Definition, sink: ChangeSink): KindBackend {
    const source = new Applications(definition, this, sink);
    return {
      source,
      store: new ApplicationStore(definition, this.client, source),
      storedValues: (application) => storedValues(releaseOf(application)),
    };
  }
}
