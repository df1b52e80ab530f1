import { readerOf } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { listResponse, listType } from "../serializer/answer.ts";
import { negotiate } from "../serializer/negotiate.ts";
import type { Call } from "./call.ts";
import { listRequest } from "./options.ts";

export async function listMany({ request, info, target, caller, host, offer }: Call): Promise<ApiResponse> {
  const representation = negotiate(request.headers, info.query);
  const result = await readerOf(target, "list").list(caller, listRequest(info));
  const { kind } = target;
  const compare = representation.transform.as === "Table" ? kind.table?.compare : undefined;
  const shown = compare === undefined ? result : { ...result, items: result.items.toSorted(compare) };
  return {
    ...listResponse(shown, kind, representation, host.now(), offer.texts),
    content: () => kind.dialect.printList(listType(kind), { resourceVersion: result.resourceVersion }, result.items),
  };
}
