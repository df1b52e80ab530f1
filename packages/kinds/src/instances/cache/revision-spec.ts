/** Gives each revision the spec in the names that its code knows. */
import { type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";
import { specResolverOf } from "../../definition/instance-crd.ts";
import type { Revision } from "../../definition/revision.ts";
import type { Renderer } from "../../render/renderer.ts";
import { convertSchema } from "../../schema/convert.ts";

export class RevisionSpecs {
  readonly #renderer: Renderer;
  /** By revision. A text says why the schema cannot be read. */
  readonly #schemas = new Map<string, Promise<JsonObject | string | undefined>>();

  constructor(renderer: Renderer) {
    this.#renderer = renderer;
  }

  /** Returns a text if the revision's code cannot be loaded. */
  async specOf(instance: KubernetesObject, revision: Revision, crd: KubernetesObject): Promise<JsonObject | string> {
    const known = await this.#schemaOf(revision);
    if (typeof known === "string") return known;
    return specResolverOf(crd).resolve(objectAt(instance, "spec"), known);
  }

  /** A stored revision has no schema beside the one in its code. */
  async #schemaOf({ name, code }: Revision): Promise<JsonObject | string | undefined> {
    const reading =
      this.#schemas.get(name) ??
      Promise.resolve(this.#renderer.specSchema?.(name, code)).then((found) =>
        typeof found === "object" ? convertSchema(found, "spec").schema : found,
      );
    this.#schemas.set(name, reading);
    const schema = await reading;
    if (typeof schema === "string") this.#schemas.delete(name);
    return schema;
  }
}
