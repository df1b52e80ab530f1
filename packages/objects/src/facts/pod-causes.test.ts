import { expect, test } from "vitest";
import { hasFailingContainer, podCauseOf, podCausesNamedIn } from "./pod-causes.ts";

const mount = 'MountVolume.SetUp failed for volume "v" : ';
const create = 'Error creating: pods "t-" is forbidden: ';

test.for([
  ["CreateContainerConfigError", "couldn't find key url in ConfigMap shop/a", "missing"],
  ["CreateContainerConfigError", 'secret "a" not found', "missing"],
  ["CreateContainerConfigError", "container has runAsNonRoot and image will run as root", "container"],
  ["CreateContainerConfigError", "failed to sync secret cache: timed out waiting for the condition", "container"],
  ["FailedMount", `${mount}configmap "a" not found`, "missing"],
  ["FailedMount", `${mount}references non-existent secret key: url`, "missing"],
  ["FailedMount", `${mount}configmap references non-existent config key: url`, "missing"],
  ["FailedMount", `${mount}failed to fetch token: serviceaccounts "a" not found`, "missing"],
  ["FailedMount", `${mount}driver name x not found in the list of registered CSI drivers`, "mount"],
  ["FailedMount", `${mount}failed to sync secret cache`, "volume"],
  ["FailedCreate", `${create}error looking up service account shop/a: serviceaccount "a" not found`, "missing"],
  ["FailedCreate", `${create}exceeded quota: small`, "quota"],
  ["FailedCreate", `${create}violates PodSecurity`, "refused"],
  ["ErrImagePull", 'secret "a" not found', "image"],
  ["ContainerCreating", "", undefined],
] as const)("%s with the message %j is the fault %s", ([reason, message, fault]) => {
  expect(podCauseOf(reason, message)).toEqual({ reason, fault });
});

test.for([
  ["ImageInspectError", true],
  ["RegistryUnavailable", true],
  ["SignatureValidationFailed", true],
  ["CrashLoopBackOff", true],
  ["PodInitializing", false],
] as const)("a container that waits with %s is failing: %s", ([reason, isFailing]) => {
  const status = { initContainerStatuses: [{ state: { waiting: { reason } } }] };
  expect(hasFailingContainer({ apiVersion: "v1", kind: "Pod", metadata: {}, status })).toBe(isFailing);
});

test("a message is shown from the first reason that it names", () => {
  const [first] = podCausesNamedIn("Deployment/web: 0 of 1 pods ready, web-1: ImageInspectError: Failed to inspect");
  expect(first).toEqual({ reason: "ImageInspectError", fault: "image", rest: "ImageInspectError: Failed to inspect" });
});
