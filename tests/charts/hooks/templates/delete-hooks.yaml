apiVersion: batch/v1
kind: Job
metadata:
  name: drain
  annotations:
    helm.sh/hook: pre-delete
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: hook-succeeded,hook-failed
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: "example.invalid/tools:{{ .Values.version }}"
          command: [sh, -c, "{{ .Values.drain }}"]
---
apiVersion: v1
kind: Secret
metadata:
  name: farewell
  annotations:
    helm.sh/hook: pre-delete
stringData:
  token: "not-real-{{ .Values.version }}"
---
apiVersion: batch/v1
kind: Job
metadata:
  name: sweep
  annotations:
    helm.sh/hook: post-delete
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: main
          image: "example.invalid/tools:{{ .Values.version }}"
          command: [sh, -c, "{{ .Values.sweep }}"]
