import { type KubernetesObject, notFound } from "@slipway/objects";
import { mutate, validate } from "../admission/chain.ts";
import { groupResource } from "../kinds/kind.ts";
import type { Task } from "../kinds/objects.ts";
import { deleteObject, formOf, readerOf, writeObject } from "../registry/write-object.ts";
import type { ApiResponse } from "../request/request.ts";
import { jsonResponse } from "../serializer/answer.ts";
import { mediaType, readBody } from "../serializer/body.ts";
import { negotiate } from "../serializer/negotiate.ts";
import { acceptObject } from "../serializer/read-body.ts";
import type { Call } from "./call.ts";
import { writeOptions } from "./options.ts";

const done = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 201 } as const;

/** A request that a subresource carries out. */
export async function performTask({ request, info, target, caller }: Call): Promise<ApiResponse> {
  const { fieldValidation: validation, ...how } = writeOptions(
    "CreateOptions",
    info.query,
    request.headers["user-agent"],
  );
  const admit = async (operation: "CONNECT" | "CREATE", object: KubernetesObject): Promise<KubernetesObject> => {
    const { kind, subresource, admission } = target;
    const { namespace, name } = info;
    const review = {
      operation,
      kind,
      subresource: subresource?.name ?? "",
      namespace,
      name,
      oldObject: undefined,
      how,
    };
    const admitted = await mutate(admission, caller, { ...review, object });
    await validate(admission, caller, { ...review, object: admitted });
    return admitted;
  };
  // Admission has already run on the task. The resulting change to the parent object, which has different fields,
  // bypasses it.
  const subresource = target.subresource && { ...target.subresource, fieldManager: undefined };
  const inner = { ...target, subresource, admission: [] };
  const task: Task = {
    caller,
    key: info,
    query: info.query,
    dryRun: how.dryRun,
    async readBody() {
      const form = formOf(target);
      const bytes = await readBody(request);
      const read = form.dialect.readBody({ bytes, type: mediaType(request), validation }, form);
      const { metadata, ...object } = acceptObject(read, validation, caller.warn);
      const sent = { ...object, metadata: { ...metadata, namespace: info.namespace } } as KubernetesObject;
      const managed = await target.subresource?.fieldManager?.update(undefined, sent, how.fieldManager);
      return admit("CREATE", managed ?? sent);
    },
    async read() {
      const found = await readerOf(target, "get").get(caller, info);
      if (found === undefined) throw notFound(groupResource(target.kind), info.name);
      return found;
    },
    async change(next) {
      // The current object always exists, because this write never creates.
      const wanted = (current?: Awaited<ReturnType<Task["read"]>>) => next(current as NonNullable<typeof current>);
      return (await writeObject(caller, inner, { key: info, creates: "never", wanted, how })).object;
    },
    async remove(options) {
      await deleteObject(caller, inner, info, { ...how, ...options });
    },
  };
  const options = target.subresource?.connectionOptions?.(info.query);
  if (options !== undefined) await admit("CONNECT", options);
  const text = await target.subresource?.perform?.(task);
  if (typeof text === "string") return { status: 200, headers: { "content-type": "text/plain" }, body: text };
  return jsonResponse(201, done, negotiate(request.headers, info.query));
}
