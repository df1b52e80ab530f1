import { badRequest, type KubernetesObject } from "@slipway/objects";
import { applyPatchType, patchTypes, type ReadPatch } from "../kinds/kind.ts";
import { formOf, type Write, writeObject } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { jsonResponse, representObject } from "../serializer/answer.ts";
import { readBody, unsupportedMediaType } from "../serializer/body.ts";
import { negotiate } from "../serializer/negotiate.ts";
import { readPatched } from "../serializer/patches.ts";
import { acceptObject } from "../serializer/read-body.ts";
import { applyOne } from "./apply-one.ts";
import type { Call } from "./call.ts";
import { writeOptions } from "./options.ts";

export async function patchOne(call: Call): Promise<ApiResponse> {
  const { request, info, target, caller, host } = call;
  const form = formOf(target);
  const { dialect } = target.kind;
  const patches = { ...dialect.unlistedPatches, ...dialect.patches };
  const { fieldManager } = target.subresource ?? target.kind;
  const type = patchType(request.headers["content-type"] ?? "");
  if (type === applyPatchType && fieldManager !== undefined) return applyOne(call, fieldManager);
  const read = Object.hasOwn(patches, type) ? patches[type] : undefined;
  if (read === undefined) throw unsupportedMediaType(patchTypes(target.kind));
  if (info.name === "") throw badRequest("name must be provided");
  const representation = negotiate(request.headers, info.query);
  const body = await readBody(request);
  const { fieldValidation, ...how } = writeOptions("PatchOptions", info.query, request.headers["user-agent"]);
  let patch: ReadPatch | undefined;
  const wanted = (current: KubernetesObject): KubernetesObject => {
    // Parsed lazily: a missing object takes precedence over an invalid patch.
    patch ??= read(new TextDecoder("utf-8", { ignoreBOM: true }).decode(body));
    return acceptObject(readPatched(patch, current, form, caller.budget), fieldValidation, caller.warn);
  };
  const write: Write = {
    key: info,
    creates: "never",
    wanted,
    how: { ...how, patch: true, sets: () => patch?.sets ?? {} },
  };
  const { object } = await writeObject(caller, target, write);
  return jsonResponse(200, representObject(object, form, representation, host.now()), representation);
}

/** Strips the parameters without normalizing the type, because kube-apiserver compares patch types exactly. */
function patchType(header: string): string {
  const end = header.indexOf(";");
  return end > 0 ? header.slice(0, end) : header;
}
