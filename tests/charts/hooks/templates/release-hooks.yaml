apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-weight: "5"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: migrator
      containers:
        - name: main
          image: "example.invalid/tools:{{ .Values.version }}"
          command: [sh, -c, "{{ .Values.migrate }}"]
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: migrator
  annotations:
    helm.sh/hook: pre-install, Pre-Upgrade, pre-rollback
    helm.sh/hook-weight: "-10"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: keys
  annotations:
    helm.sh/hook: pre-install
data:
  version: "{{ .Values.version }}"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: backup
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-weight: "10"
data:
  version: "{{ .Values.version }}"
---
apiVersion: v1
kind: Pod
metadata:
  name: smoke
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-failed
spec:
  serviceAccountName: web
  restartPolicy: Never
  containers:
    - name: main
      image: "example.invalid/tools:{{ .Values.version }}"
      command: [sh, -c, "{{ .Values.smoke }}"]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: welcome
  annotations:
    helm.sh/hook: post-install
data:
  version: "{{ .Values.version }}"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: undone
  annotations:
    helm.sh/hook: post-rollback
data:
  version: "{{ .Values.version }}"
