apiVersion: v1
kind: ConfigMap
metadata:
  name: settings
data:
  version: "{{ .Values.version }}"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: web
