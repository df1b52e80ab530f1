import { systemHost } from "@slipway/apiserver";
import { backendContract } from "./backend-contract.ts";
import { createMemoryBackend } from "./memory-backend.ts";
import { readCustomResourceDefinitions } from "./node/index.ts";
import { Releases } from "./releases/releases.ts";

const definitions = await readCustomResourceDefinitions();
const host = systemHost((message, cause) => {
  throw new Error(message, { cause });
});

backendContract("memory", () => createMemoryBackend(host));
backendContract("HelmReleases, embedded", ({ client }) => new Releases({ client, host }), definitions);
backendContract(
  "HelmReleases, through list and watch as over HTTP",
  ({ client: { follow: _, ...client } }) => new Releases({ client, host }),
  definitions,
);
