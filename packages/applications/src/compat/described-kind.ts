import type { ServedKind } from "@slipway/apiserver/generic";
import type { Definition } from "../definition.ts";
import { applicationKind } from "../kind.ts";
import { createMemoryBackend } from "../memory-backend.ts";

/** The names, schema and columns of a definition's kind. Its storage is never used. */
export function describedKind(definition: Definition): ServedKind {
  const host = { now: () => new Date(0), nameSuffix: () => "", uuid: () => "" };
  return applicationKind(definition, createMemoryBackend(host), { host });
}
