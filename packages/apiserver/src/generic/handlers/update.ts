import { badRequest, type KubernetesObject } from "@slipway/objects";
import { formOf, placed, writeObject } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { jsonResponse, representObject } from "../serializer/answer.ts";
import { mediaType, readBody } from "../serializer/body.ts";
import { negotiate } from "../serializer/negotiate.ts";
import { acceptObject, addedUnknownFields } from "../serializer/read-body.ts";
import type { Call } from "./call.ts";
import { writeOptions } from "./options.ts";

export async function updateOne({ request, info, target, caller, host }: Call): Promise<ApiResponse> {
  if (info.name === "") throw badRequest("name must be provided");
  const representation = negotiate(request.headers, info.query);
  const form = formOf(target);
  const bytes = await readBody(request);
  const { fieldValidation: validation, ...how } = writeOptions(
    "UpdateOptions",
    info.query,
    request.headers["user-agent"],
  );
  // Unknown fields that are preserved are reported later, because those that are already stored do not count.
  const bodyForm = form.unknownFields === undefined ? form : { ...form, unknownFields: undefined };
  const read = form.dialect.readBody({ bytes, type: mediaType(request), validation }, bodyForm);
  // Checked before the lookup, so that a name mismatch is reported even if the object does not exist.
  const object = placed(acceptObject(read, validation, caller.warn), info, target.kind);
  const creates = target.kind.createOnUpdate === true && target.subresource === undefined ? "if missing" : "never";
  const wanted = (current: KubernetesObject | undefined): KubernetesObject =>
    acceptObject({ ...read, object, problems: addedUnknownFields(object, current, form) }, validation, caller.warn);
  const written = await writeObject(caller, target, { key: info, creates, wanted, how });
  const shown = representObject(written.object, form, representation, host.now());
  return jsonResponse(written.created ? 201 : 200, shown, representation);
}
