import type { KubeClient } from "@slipway/objects";
import { type PresentObjects, presentObjects } from "@slipway/objects/cluster";
import type { Authorizer } from "../../auth/authorization.ts";
import type { ServerHost } from "../../host.ts";
import type { AdmissionStep } from "../chain.ts";
import type { CallWebhook } from "../webhooks/call-webhook.ts";
import { admissionWebhooks } from "../webhooks/dispatcher.ts";
import type { PolicySurroundings } from "./invocations.ts";
import { mutatingPolicies } from "./mutating.ts";
import { readMutatingPolicy } from "./mutating-policy.ts";
import { storedPolicies } from "./stored-policies.ts";
import { readValidatingPolicy, validatingPolicies } from "./validating.ts";

export interface DeclaredAdmissionOptions {
  /** A client for the cluster that stores the policies and webhook configurations. */
  readonly client: Pick<KubeClient, "follow" | "watch">;
  /** Stops the watches. */
  readonly signal: AbortSignal;
  readonly host: Pick<ServerHost, "logError" | "uuid">;
  readonly surroundings: PolicySurroundings;
  readonly authorize: Authorizer;
  readonly callWebhook: CallWebhook;
  /**
   * The Kubernetes names of disabled admission plugins, such as `MutatingAdmissionWebhook`.
   *
   * @default none
   */
  readonly disabledPlugins?: readonly string[] | undefined;
}

/** Returns the admission steps for a cluster's policies and webhooks, in kube-apiserver's order. */
export function declaredAdmission(options: DeclaredAdmissionOptions): readonly AdmissionStep[] {
  const { client, signal, host, surroundings, authorize, callWebhook } = options;
  const present = (kind: string): PresentObjects =>
    options.disabledPlugins?.includes(pluginOf(kind)) === true
      ? async () => none
      : presentObjects(
          client,
          { group: "admissionregistration.k8s.io", version: "v1", kind },
          { signal, onError: (error) => host.logError(`watch of ${kind} objects`, error) },
        );
  return [
    mutatingPolicies({
      policies: storedPolicies({
        policies: present("MutatingAdmissionPolicy"),
        bindings: present("MutatingAdmissionPolicyBinding"),
        read: readMutatingPolicy,
      }),
      surroundings,
      authorize,
    }),
    validatingPolicies({
      policies: storedPolicies({
        policies: present("ValidatingAdmissionPolicy"),
        bindings: present("ValidatingAdmissionPolicyBinding"),
        read: readValidatingPolicy,
      }),
      surroundings,
      authorize,
    }),
    admissionWebhooks({
      call: callWebhook,
      authorize,
      surroundings,
      configurations: {
        mutating: present("MutatingWebhookConfiguration"),
        validating: present("ValidatingWebhookConfiguration"),
      },
      uuid: host.uuid,
    }),
  ];
}

const none = [] as const;

/** The admission plugin that objects of `kind` configure. */
function pluginOf(kind: string): string {
  return kind.replace("Binding", "").replace("WebhookConfiguration", "AdmissionWebhook");
}
