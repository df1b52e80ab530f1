apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ .Release.Name }}
  selector:
    matchLabels:
      app.kubernetes.io/instance: {{ .Release.Name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: memcached
        app.kubernetes.io/instance: {{ .Release.Name }}
    spec:
      containers:
        - name: memcached
          image: {{ .Values.registry }}/library/memcached:{{ .Chart.AppVersion }}
          args: ["--memory-limit={{ .Values.memory | int }}"]
          ports:
            - containerPort: 11211
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: memcached
    app.kubernetes.io/instance: {{ .Release.Name }}
  ports:
    - port: 11211
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-connection
stringData:
  address: {{ .Release.Name }}.{{ .Release.Namespace }}.svc:11211
