apiVersion: v1
kind: ConfigMap
metadata:
  name: check
  annotations:
    helm.sh/hook: test
data:
  version: "{{ .Values.version }}"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: ancient
  annotations:
    helm.sh/hook: crd-install
data:
  version: "{{ .Values.version }}"
