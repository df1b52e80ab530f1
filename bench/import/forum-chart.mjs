// @ts-check
/**
 * A forum whose subcharts are stateful services. Each chart has about 250 documented values, generated passwords and parts that
 * are switched off. Version 2 moves ports and switches, and drops some settings.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const roles = ["main", "replica", "backup", "exporter"];
const probes = ["startupProbe", "livenessProbe", "readinessProbe"];
const podMaps = ["nodeSelector", "affinity", "dnsConfig"];
const podLists = ["tolerations", "hostAliases", "initContainers", "imagePullSecrets", "topologySpreadConstraints"];
const podTexts = ["priorityClassName", "schedulerName", "runtimeClassName", "dnsPolicy"];

/** @param {number} count */
export function subchartNames(count) {
  return Array.from(
    { length: count },
    (_, index) => ["database", "cache", "search", "queue"][index] ?? `store${index}`,
  );
}

/** @param {string} folder @param {number} version @param {number} subcharts */
export function writeChart(folder, version, subcharts) {
  const names = subchartNames(subcharts);
  writeService(folder, "forum", version, names);
  for (const name of names) writeService(join(folder, "charts", name), name, version, []);
}

/** @param {string} folder @param {string} name @param {number} version @param {readonly string[]} subcharts */
function writeService(folder, name, version, subcharts) {
  const dependencies = subcharts.map((each) => ({ name: each, version: "*", condition: `${each}.enabled` }));
  const values = {
    nameOverride: "",
    labels: {},
    login: { user: name, password: "", adminPassword: "", existingSecret: "" },
    ...Object.fromEntries(roles.map((role) => [role, roleValues(role, version)])),
    ...mapOf(subcharts, { enabled: false }),
  };
  const files = {
    "Chart.yaml": JSON.stringify({ apiVersion: "v2", name, version: `${version}.0.0`, dependencies }),
    "values.yaml": documented(values, ""),
    "templates/_names.tpl": helpers,
    "templates/login.yaml": login,
    ...Object.fromEntries(roles.map((role) => [`templates/${role}.yaml`, workload(role, version)])),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** @param {readonly string[]} keys @param {unknown} value */
function mapOf(keys, value) {
  return Object.fromEntries(keys.map((key) => [key, value]));
}

/** @param {string} role @param {number} version */
function roleValues(role, version) {
  const network = { hostNetwork: false, serviceLinks: true };
  return {
    enabled: roles.indexOf(role) < 2,
    replicas: 1,
    image: { repository: `registry.example/${role}`, tag: `${version}.4.0`, pullPolicy: "IfNotPresent" },
    disk: { size: "8Gi", className: "", path: "/data" },
    resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: {} },
    securityContext: { runAsUser: 1000, runAsNonRoot: true, readOnlyRootFilesystem: true },
    tuning: mapOf(
      Array.from({ length: 16 }, (_, index) => `limit${index}`),
      "auto",
    ),
    ...mapOf(probes, { enabled: true, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }),
    ...mapOf(podMaps, {}),
    ...mapOf(podLists, []),
    ...mapOf(podTexts, ""),
    ...(version === 1
      ? { port: 7000, ...network, log: { verbose: false, format: "plain" } }
      : { ports: { client: 7000 }, network }),
  };
}

/** @param {object} values @param {string} indent @returns {string} */
function documented(values, indent) {
  const members = Object.entries(values).map(([key, value]) => {
    const isMap = typeof value === "object" && Object.keys(value).length > 0;
    const text = isMap ? `\n${documented(value, `${indent}  `)}` : ` ${JSON.stringify(value)}\n`;
    return `${indent}# The setting ${key}, which takes effect when the pods have restarted.\n${indent}${key}:${text}`;
  });
  return members.join("");
}

const helpers = `{{ define "name" }}{{ .Release.Name }}-{{ .Values.nameOverride | default .Chart.Name }}{{ end }}
{{ define "labels" }}{{ merge (dict "app" (include "name" .) "version" .Chart.Version) .Values.labels | toYaml | nindent 4 }}{{ end }}
`;

const login = `{{- if not .Values.login.existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "name" . }}
  labels: {{- include "labels" . }}
data:
  USER: {{ .Values.login.user | b64enc }}
  PASSWORD: {{ .Values.login.password | default (randAlphaNum 20) | b64enc }}
  ADMIN_PASSWORD: {{ .Values.login.adminPassword | default (randAlphaNum 20) | b64enc }}
{{- end }}
`;

/** @param {string} role @param {number} version */
function workload(role, version) {
  const [own, name] = [`.Values.${role}`, `{{ include "name" . }}-${role}`];
  const [port, network] = version === 1 ? [`${own}.port`, own] : [`${own}.ports.client`, `${own}.network`];
  const metadata = `metadata:\n  name: ${name}\n  labels: {{- include "labels" . }}`;
  const options = [...podMaps, ...podLists, ...podTexts].map(
    (key) => `
      {{- with ${own}.${key} }}
      ${key}: {{- tpl (toYaml .) $ | nindent 8 }}
      {{- end }}`,
  );
  const checks = probes.map(
    (key) => `
          {{- if ${own}.${key}.enabled }}
          ${key}: {{- omit ${own}.${key} "enabled" | toYaml | nindent 12 }}
            tcpSocket:
              port: client
          {{- end }}`,
  );
  return `{{- if ${own}.enabled }}
apiVersion: v1
kind: ConfigMap
${metadata}
data:
  server.conf: | {{- toYaml ${own}.tuning | nindent 4 }}
    ${version === 1 ? `log: {{ ${own}.log.format }}{{ if ${own}.log.verbose }},verbose{{ end }}` : "log: json"}
---
apiVersion: v1
kind: Service
${metadata}
spec:
  selector:
    pod: ${name}
  ports:
    - port: {{ ${port} }}
---
apiVersion: apps/v1
kind: StatefulSet
${metadata}
spec:
  replicas: {{ ${own}.replicas }}
  serviceName: ${name}
  selector:
    matchLabels:
      pod: ${name}
  template:
    metadata:
      labels:
        pod: ${name}
      annotations:
        checksum/login: {{ include (print .Template.BasePath "/login.yaml") . | sha256sum }}
    spec:${options.join("")}
      hostNetwork: {{ ${network}.hostNetwork }}
      enableServiceLinks: {{ ${network}.serviceLinks }}
      containers:
        - name: ${role}${checks.join("")}
          image: {{ ${own}.image.repository }}:{{ ${own}.image.tag }}
          imagePullPolicy: {{ ${own}.image.pullPolicy }}
          resources: {{- toYaml ${own}.resources | nindent 12 }}
          securityContext: {{- toYaml ${own}.securityContext | nindent 12 }}
          ports:
            - name: client
              containerPort: {{ ${port} }}
          envFrom:
            - secretRef:
                name: {{ .Values.login.existingSecret | default (include "name" .) }}
          volumeMounts:
            - name: data
              mountPath: {{ ${own}.disk.path }}
            - name: settings
              mountPath: /etc/server
      volumes:
        - name: settings
          configMap:
            name: ${name}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: {{ ${own}.disk.className }}
        resources:
          requests:
            storage: {{ ${own}.disk.size }}
{{- end }}
`;
}
