# The values that every part has.
image: registry.example/slipway:1
imagePullPolicy: Always
imagePullSecrets:
  - name: registry
replicas: 3
resources:
  requests:
    cpu: 500m
  limits:
    cpu: 2
    memory: null
nodeSelector:
  pool: platform
tolerations:
  - key: dedicated
    operator: Exists
topologySpreadConstraints: []
priorityClassName: system-cluster-critical
podSecurityContext:
  runAsUser: 1000680000
commonLabels:
  team: platform
  app: not-the-selector
commonAnnotations:
  example.com/note: "Zoë's {{ .Release.Name }} <a&b>\n---\nkind: Secret"
podLabels:
  cost-centre: "0042"
podAnnotations:
  example.com/inject: "false"
extraEnv:
  - name: TZ
    value: UTC
