/** Gives each revision the spec in the names that its code knows. */
import { type JsonObject, type KubernetesObject, objectAt } from "@slipway/objects";
import { specResolverOf } from "../../definition/instance-crd.ts";
import type { Revision } from "../../definition/revision.ts";
import type { Renderer } from "../../render/renderer.ts";
import { convertSchema } from "../../schema/convert.ts";

export class RevisionSpecs {
  readonly #renderer: Renderer;
  /** The schema of the spec by revision, or a text that says why it cannot be read. */
  readonly #schemas = new Map<string, Promise<JsonObject | string | undefined>>();

  constructor(renderer: Renderer) {
    this.#renderer = renderer;
  }

  /** An instance's spec as a revision expects it, or a text that says why that revision's code cannot be loaded. */
  async specOf(instance: KubernetesObject, revision: Revision, crd: KubernetesObject): Promise<JsonObject | string> {
    const known = await this.schemaOf(revision);
    if (typeof known === "string") return known;
    return specResolverOf(crd).resolve(objectAt(instance, "spec"), known);
  }

  /** Asks a revision's code for the schema of its spec, which is stored nowhere else. */
  async schemaOf({ name, code }: Revision): Promise<JsonObject | string | undefined> {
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
