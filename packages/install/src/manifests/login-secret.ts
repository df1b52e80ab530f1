/**
 * The Secret of the dashboard's login. A key or a client's secret that is not given keeps its installed value, so that an upgrade
 * signs nobody out. A client's secret is kept only for the same issuer and client, so that no other issuer is sent it.
 */
import { randomBytes } from "node:crypto";
import { type JsonObject, type KubernetesObject, memberAt, objectAt, textAt } from "@slipway/objects";
import { kept, manifestOf } from "./part-chart.ts";
import { base64, orElse, type Template, text, unless, value } from "./template.ts";

export const dashboardName = "slipway-dashboard";

const [existing, clientSecret] = [value("oidc.existingSecret"), value("oidc.clientSecret")];
const client = text`${value("oidc.issuerUrl")} ${value("oidc.clientId")}`;

export const loginSecret: Template = unless(
  existing,
  manifestOf(dashboardName, {
    apiVersion: "v1",
    kind: "Secret",
    metadata: { annotations: kept },
    data: {
      client: base64(client),
      "session-key": base64(value("oidc.sessionKey")),
      // It is written even if it is empty, because an apply removes no key from a Secret that was kept.
      "client-secret": base64(orElse(clientSecret, "")),
    },
  }),
);

const name = orElse(existing, dashboardName);

export const loginEnvironment: readonly Template[] = [
  { name: "SLIPWAY_SESSION_KEY", valueFrom: { secretKeyRef: { name, key: "session-key" } } },
  { name: "SLIPWAY_OIDC_CLIENT_SECRET", valueFrom: { secretKeyRef: { name, key: "client-secret", optional: true } } },
];

export function hasOwnSecret(values: JsonObject): boolean {
  return textAt(values, "oidc", "issuerUrl") !== "" && !existing.evaluate(values);
}

export function withSecrets(values: JsonObject, installed?: KubernetesObject): JsonObject {
  if (!hasOwnSecret(values)) return values;
  const read = (key: string): string => Buffer.from(textAt(installed, "data", key), "base64").toString();
  const secrets = {
    sessionKey: textAt(values, "oidc", "sessionKey") || read("session-key") || randomBytes(32).toString("base64url"),
    clientSecret:
      clientSecret.evaluate(values) ?? (read("client") === client.evaluate(values) ? read("client-secret") : ""),
  };
  return { ...values, oidc: { ...objectAt(values, "oidc"), ...secrets } };
}

/** What `withSecrets` does, for Helm. */
export const secretsPrelude: string = `{{- if and $values.oidc.issuerUrl (not $values.oidc.existingSecret) }}
  {{- $data := (lookup "v1" "Secret" .Release.Namespace "${dashboardName}").data | default dict }}
  {{- $_ := set $values.oidc "sessionKey" (or $values.oidc.sessionKey (get $data "session-key" | b64dec) (randAlphaNum 43)) }}
  {{- if and (not (kindIs "string" $values.oidc.clientSecret)) (eq (get $data "client" | b64dec) ${client.helm}) }}
    {{- $_ := set $values.oidc "clientSecret" (get $data "client-secret" | b64dec) }}
  {{- end }}
{{- end }}`;

/** The values that may be written to a chart or an annotation. */
export function withoutSecrets(values: JsonObject): JsonObject {
  if (memberAt(values, "oidc") === undefined) return values;
  const { sessionKey: _key, clientSecret: _secret, ...oidc } = objectAt(values, "oidc");
  return { ...values, oidc };
}
