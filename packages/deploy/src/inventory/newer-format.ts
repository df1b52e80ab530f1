import { formatReference, type KubernetesObject, referenceOf, SlipwayError } from "@slipway/objects";

/** @param what the data in `holder` that cannot be read, such as `the history of the set` */
export function newerFormat(holder: KubernetesObject, what: string, format: unknown): SlipwayError {
  const fact = `${what} has format ${JSON.stringify(format)}. Use a newer version of slipway.`;
  return new SlipwayError(`${formatReference(referenceOf(holder))}: ${fact}`, { code: "DATA_FORMAT_TOO_NEW" });
}
