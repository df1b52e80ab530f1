import { badRequest } from "@slipway/objects";
import { formOf, placed, writeObject } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { jsonResponse, representObject } from "../serializer/answer.ts";
import { mediaType, readBody } from "../serializer/body.ts";
import { negotiate } from "../serializer/negotiate.ts";
import { acceptObject } from "../serializer/read-body.ts";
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
  const read = form.dialect.readBody({ bytes, type: mediaType(request), validation }, form);
  // Checked before the lookup, so that a name mismatch is reported even if the object does not exist.
  const object = placed(acceptObject(read, validation, caller.warn), info, target.kind);
  const creates = target.kind.createOnUpdate === true && target.subresource === undefined ? "if missing" : "never";
  const written = await writeObject(caller, target, { key: info, creates, wanted: () => object, how });
  const shown = representObject(written.object, form, representation, host.now());
  return jsonResponse(written.created ? 201 : 200, shown, representation);
}
