import { badRequest, type KubernetesObject } from "@slipway/objects";
import type { FieldManager } from "../kinds/objects.ts";
import { formOf, type Write, writeObject } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { booleanParameter } from "../request/request-info.ts";
import { jsonResponse, representObject } from "../serializer/answer.ts";
import { type ApplyPatch, readApplyPatch } from "../serializer/apply-patch.ts";
import { readBody } from "../serializer/body.ts";
import { negotiate } from "../serializer/negotiate.ts";
import { acceptObject, addedUnknownFields } from "../serializer/read-body.ts";
import type { Call } from "./call.ts";
import { writeOptions } from "./options.ts";

/** Server-side apply: a PATCH of the type `application/apply-patch+yaml`. */
export async function applyOne(
  { request, info, target, caller, host }: Call,
  fieldManager: FieldManager,
): Promise<ApiResponse> {
  if (info.name === "") throw badRequest("name must be provided");
  const form = formOf(target);
  const representation = negotiate(request.headers, info.query);
  const body = await readBody(request);
  const { fieldValidation, ...how } = writeOptions("ApplyOptions", info.query, request.headers["user-agent"]);
  const options = { manager: how.fieldManager, force: booleanParameter(info.query, "force") };
  let patch: ApplyPatch | undefined;
  const wanted = async (current: KubernetesObject | undefined): Promise<KubernetesObject> => {
    // Parsed lazily: applying the status of a missing object returns NotFound even if the patch is invalid.
    patch ??= readApplyPatch(new TextDecoder().decode(body));
    const { applied, problems, refuse } = patch;
    const object = form.dialect.readApplied(await fieldManager.apply(current, applied, options), form);
    acceptObject({ object, problems, refuse }, fieldValidation, caller.warn);
    const unknown = addedUnknownFields(object, current, form);
    return acceptObject({ object, problems: unknown, refuse: badRequest }, fieldValidation, caller.warn);
  };
  const { kind, subresource } = target;
  const creates = subresource === undefined && kind.verbs.includes("create") ? "if missing" : "never";
  const write: Write = {
    key: info,
    creates,
    wanted,
    how: { ...how, patch: true, applied: true, sets: () => patch?.applied ?? {} },
  };
  const { object, created } = await writeObject(caller, target, write);
  const shown = representObject(object, form, representation, host.now());
  return jsonResponse(created ? 201 : 200, shown, representation);
}
