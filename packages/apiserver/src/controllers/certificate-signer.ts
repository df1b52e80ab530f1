import type { Controller } from "@slipway/controller";
import { isTrue } from "@slipway/controller";
import { certificateRequests } from "@slipway/controller/kinds";
import {
  formatTime,
  type JsonObject,
  type KubernetesObject,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  textsAt,
  withCondition,
} from "@slipway/objects";

/** Returns a client certificate for a PKCS #10 request, both as PEM. Throws with the reason if the request is unacceptable. */
export type SignRequest = (request: string, validity: { readonly notBefore: Date; readonly notAfter: Date }) => string;

const allowedUsages = ["client auth", "digital signature", "key encipherment"];
const maxSeconds = 365 * 86_400;
const backdateMs = 300_000;

/** Signs approved CertificateSigningRequests for the signer `kubernetes.io/kube-apiserver-client`. */
export function certificateSigner(sign: SignRequest): Controller {
  return {
    name: "certificate-controller",
    watches: [{ kind: certificateRequests }],
    async reconcile({ name }, cluster) {
      const request = cluster.objects(certificateRequests).get("", name);
      if (request === undefined || !isDue(request)) return undefined;
      await cluster.writeStatus(request, {
        ...objectAt(request, "status"),
        ...issue(request, sign, cluster.host.now()),
      });
      return undefined;
    },
  };
}

function isDue(request: KubernetesObject): boolean {
  const isOurs = textAt(request, "spec", "signerName") === "kubernetes.io/kube-apiserver-client";
  const isOver =
    isTrue(request, "Denied") || isTrue(request, "Failed") || textAt(request, "status", "certificate") !== "";
  return isOurs && isTrue(request, "Approved") && !isOver;
}

function issue({ spec, status }: KubernetesObject, sign: SignRequest, now: Date): JsonObject {
  const failed = (message: string): JsonObject => {
    const time = formatTime(now);
    const condition = {
      type: "Failed",
      status: "True",
      reason: "SignerValidationFailure",
      message,
      lastUpdateTime: time,
    } as const;
    return { conditions: withCondition(objectsAt(status, "conditions"), condition, time) };
  };
  const usages = textsAt(spec, "usages");
  const wrong = usages.find((usage) => !allowedUsages.includes(usage));
  if (wrong !== undefined) return failed(`invalid usage for client certificate: ${wrong}`);
  if (!usages.includes("client auth")) return failed("missing required usage for client certificate: client auth");
  const seconds = Math.min(numberAt(spec, "expirationSeconds") ?? maxSeconds, maxSeconds);
  const validity = {
    notBefore: new Date(now.getTime() - backdateMs),
    notAfter: new Date(now.getTime() + seconds * 1000),
  };
  try {
    return { certificate: btoa(sign(atob(textAt(spec, "request")), validity)) };
  } catch (error) {
    return failed((error as Error).message);
  }
}
