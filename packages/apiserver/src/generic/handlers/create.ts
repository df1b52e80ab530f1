import { formOf, writeObject } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { jsonResponse, representObject } from "../serializer/answer.ts";
import { mediaType, readBody } from "../serializer/body.ts";
import { negotiate } from "../serializer/negotiate.ts";
import { acceptObject } from "../serializer/read-body.ts";
import type { Call } from "./call.ts";
import { writeOptions } from "./options.ts";

export async function createOne({ request, info, target, caller, host }: Call): Promise<ApiResponse> {
  const form = formOf(target);
  const representation = negotiate(request.headers, info.query, form);
  const bytes = await readBody(request);
  const { fieldValidation: validation, ...how } = writeOptions(
    "CreateOptions",
    info.query,
    request.headers["user-agent"],
  );
  const read = form.dialect.readBody({ bytes, type: mediaType(request), validation }, form);
  const object = acceptObject(read, validation, caller.warn);
  const written = await writeObject(caller, target, { key: info, creates: "always", wanted: () => object, how });
  return jsonResponse(201, representObject(written.object, form, representation, host.now()), representation);
}
