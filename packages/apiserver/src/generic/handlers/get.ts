import { badRequest, notFound } from "@slipway/objects";
import { groupResource } from "../kinds/kind.ts";
import { formOf, readerOf } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { booleanParameter } from "../request/request-info.ts";
import { jsonResponse, representObject } from "../serializer/answer.ts";
import { negotiate } from "../serializer/negotiate.ts";
import type { Call } from "./call.ts";

export async function getOne({ request, info, target, caller, host }: Call): Promise<ApiResponse> {
  const representation = negotiate(request.headers, info.query);
  if (booleanParameter(info.query, "export")) {
    throw badRequest("the export parameter, deprecated since v1.14, is no longer supported");
  }
  const found = await readerOf(target, "get").get(caller, info, info.query.get("resourceVersion") ?? undefined);
  if (found === undefined) throw notFound(groupResource(target.kind), info.name);
  const object = target.subresource?.lens?.show(found) ?? found;
  return jsonResponse(200, representObject(object, formOf(target), representation, host.now()), representation);
}
