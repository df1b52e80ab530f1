import * as z from "zod";

const registry = z.string().regex(/^[\w.-]+(:\d+)?(\/[\w.-]+)*$/);

/** A key of the config, which says where the platform's own images come from. Each image names its registry, because CRI-O refuses to guess one. */
export const mirrors = z
  .strictObject({ "docker.io": registry.default("docker.io"), "ghcr.io": registry.default("ghcr.io") })
  .prefault({});

export type Mirrors = z.output<typeof mirrors>;
