import { SlipwayError } from "@slipway/objects";
import { type EtcdGateway, isEtcdError, type KeyValue, toBase64 } from "./gateway.ts";

/** The version of the layout: one etcd key `PREFIX:KEY` for each key of the storage. Data without a marker has version 1. */
const layoutVersion = 1;

/** In base64. It lies outside `PREFIX:`, so that no release takes it for a stored value. */
export function markerKey(prefix: string): string {
  return toBase64(`${prefix}.format`);
}

/** Returns the error for a marker that this version does not know. */
export function refusalOfMarker({ name }: EtcdGateway, { key, value = "" }: KeyValue): SlipwayError | undefined {
  const [place, text] = [key, value].map((each) => Buffer.from(each, "base64").toString()) as [string, string];
  if (text === String(layoutVersion)) return undefined;
  if (/^[1-9]\d{0,8}$/.test(text)) {
    return new SlipwayError(
      `${name}: ${place} says that the data has format ${text}, and this version of Slipway reads up to ${layoutVersion}. ` +
        "Use the version of Slipway that wrote it or a later one, or another prefix.",
      { code: "DATA_FORMAT_TOO_NEW" },
    );
  }
  return new SlipwayError(
    `${name}: ${place} is not a format version. Restore it from a backup, or use another prefix.`,
    {
      code: "STORAGE_FAILED",
    },
  );
}

/**
 * Adds the marker if there is none.
 *
 * @returns a revision at which the layout was the known one
 * @throws {SlipwayError} `DATA_FORMAT_TOO_NEW`; nothing is written then.
 */
export async function markLayout(gateway: EtcdGateway, prefix: string): Promise<number> {
  const key = markerKey(prefix);
  // Read first: unlike a transaction, a read is repeated when a member fails.
  const { header, kvs } = await gateway.call("range", { key });
  let marker = kvs?.[0];
  if (marker === undefined) {
    const request = {
      compare: [{ key, target: "MOD", mod_revision: 0 }],
      success: [{ request_put: { key, value: toBase64(String(layoutVersion)) } }],
      failure: [{ request_range: { key } }],
    };
    const response = await gateway.call("txn", request).catch((error: unknown) => {
      // The data is valid without the marker, and a server must start for anybody to delete objects.
      if (!isEtcdError(error, "space exceeded") && !isEtcdError(error, "permission denied")) throw error;
      return undefined;
    });
    marker = response?.responses?.[0]?.response_range?.kvs?.[0];
  }
  const refusal = marker && refusalOfMarker(gateway, marker);
  if (refusal !== undefined) throw refusal;
  return Number(header.revision);
}
