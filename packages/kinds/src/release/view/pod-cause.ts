/** An instance's message leads from a child down to its pod, so the cause is at its end, where a narrow column cuts it off. */

/** The reasons with which a kubelet, a scheduler or a controller of workloads says why a pod does not run. */
const podReason =
  /(?<=[:,] )(?:\w+BackOff|ErrImage\w+|InvalidImageName|(?:Create|Run)Container\w*Error|OOMKilled|Unschedulable|Failed(?:Create|Mount|Scheduling|AttachVolume)|ProvisioningFailed)\b/;

/** Finds a pod's reason in a message, for display only. `rest` is the message from that reason on. */
export function podCauseIn(message: string): { readonly reason: string; readonly rest: string } | undefined {
  const found = podReason.exec(message);
  return found === null ? undefined : { reason: found[0], rest: message.slice(found.index) };
}
