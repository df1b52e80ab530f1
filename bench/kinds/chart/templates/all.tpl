{{- define "metadata" }}
metadata:
  name: {{ .Release.Name }}
  labels: { app: {{ .Release.Name }}, chart: {{ .Chart.Name }}-{{ .Chart.Version }} }
{{- end }}
apiVersion: v1
kind: ServiceAccount
{{- include "metadata" . }}
---
apiVersion: v1
kind: Secret
{{- include "metadata" . }}
data: { password: {{ .Values.password | default (randAlphaNum 32) | b64enc }} }
---
apiVersion: v1
kind: ConfigMap
{{- include "metadata" . }}
data:
  {{- range until 200 }}
  SETTING_{{ . }}: {{ print $.Release.Name . | sha1sum | quote }}
  {{- end }}
---
apiVersion: v1
kind: Service
{{- include "metadata" . }}
spec: { clusterIP: None, selector: { app: {{ .Release.Name }} }, ports: [{ port: 80 }] }
---
# The cluster has no node, so this is ready once kube-controller-manager has seen it.
apiVersion: apps/v1
kind: Deployment
{{- include "metadata" . }}
spec:
  replicas: 0
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata: { labels: { app: {{ .Release.Name }} } }
    spec:
      serviceAccountName: {{ .Release.Name }}
      containers:
        - name: web
          image: {{ .Values.image | quote }}
          envFrom: [{ secretRef: { name: {{ .Release.Name }} } }, { configMapRef: { name: {{ .Release.Name }} } }]
