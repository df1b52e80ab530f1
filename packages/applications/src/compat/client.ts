import { ApiStatusError, failure, type KubeClient } from "@slipway/objects";
import { isRefusal } from "../releases/backend-errors.ts";

/** The methods that a client had to implement in the first release. */
export type BasicClient = Pick<KubeClient, "get" | "list" | "watch" | "create" | "update" | "delete">;

/** Adds the methods that serving applications needs, where the client lacks them. */
export function completeClient(client: BasicClient & Partial<KubeClient>): KubeClient {
  if (client.apply && client.as && client.kinds && client.listMetadata && client.patch) return client as KubeClient;
  const lacks = (method: string): never => {
    throw new ApiStatusError(failure("Forbidden", `the client has no ${method} method. Use a client of connect().`));
  };
  return {
    get: (...asked) => client.get(...asked),
    list: (...asked) => client.list(...asked),
    watch: (...asked) => client.watch(...asked),
    create: (...asked) => client.create(...asked),
    update: (...asked) => client.update(...asked),
    delete: (...asked) => client.delete(...asked),
    listMetadata: (...asked) => client.list(...asked),
    // Used only for saved definitions, which have a single writer.
    apply: (object, options) =>
      client.create(object, options).catch((error: unknown) => {
        if (!isRefusal(error, "AlreadyExists")) throw error;
        return client.update(object, options);
      }),
    // These serve statuses and tenants' views, which go without them as they do when the server lacks permission.
    patch: async () => lacks("patch"),
    kinds: async () => lacks("kinds"),
    as: () => lacks("as"),
  };
}
