import type { ApiResponse } from "./request.ts";

/** Compresses a complete body with gzip. */
export type Compressor = (body: string | Uint8Array) => Promise<Uint8Array>;

/** Bodies up to this size are not worth compressing (kube-apiserver's threshold). */
const thresholdBytes = 128 * 1024;

/** Whether `Accept-Encoding` lists plain `gzip`. As in kube-apiserver, weights and `*` are not supported. */
export function acceptsGzip(header: string | undefined): boolean {
  return header?.includes("gzip") === true && header.split(",").some((token) => token.trim() === "gzip");
}

/** Compresses a large response body. Small bodies and streams are returned unchanged. */
export async function compressed(response: ApiResponse, compress: Compressor): Promise<ApiResponse> {
  const { body, headers } = response;
  const isWhole = typeof body === "string" || body instanceof Uint8Array;
  if (!isWhole || headers["content-encoding"] !== undefined || !isLong(body)) return response;
  const { vary = [] } = headers;
  const lines = typeof vary === "string" ? [vary] : vary;
  const isNamed = lines.some((line) => line.toLowerCase().includes("accept-encoding"));
  return {
    ...response,
    headers: {
      ...headers,
      "content-encoding": "gzip",
      vary: isNamed ? lines : [...lines, "Accept-Encoding"],
    },
    body: await compress(body),
  };
}

/** Counts bytes only if the character count is inconclusive. */
function isLong(body: string | Uint8Array): boolean {
  if (typeof body !== "string") return body.byteLength > thresholdBytes;
  if (body.length > thresholdBytes) return true;
  return body.length * 3 > thresholdBytes && new TextEncoder().encode(body).byteLength > thresholdBytes;
}
