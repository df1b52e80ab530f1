# The config of the kinds in production. Each kind takes the keys that it declares.
databaseMemory: 1Gi
# Host names use the cluster's default IngressClass and plain HTTP, unless you name a class and a ClusterIssuer of cert-manager.
# ingressClassName: traefik
# clusterIssuer: letsencrypt
# Some ingress controllers need annotations, such as AWS's for a Service without node ports.
# ingressAnnotations: { alb.ingress.kubernetes.io/target-type: ip }
# If a load balancer has the certificate, as with AWS's certificate-arn, say that hosts serve HTTPS.
# ingressScheme: https
# With a Gateway, each host gets an HTTPRoute instead of an Ingress, and the four settings above have no effect.
# gateway: { name: public, namespace: gateways, sectionName: https, scheme: https }
# Slipway knows only the hosts of instances. List the others, such as that of the dashboard, so that no tenant can take them.
# reservedHosts: [dashboard.example.com]

# A release asks each WebApp through its Service and its host name. If pods cannot reach the cluster's public addresses, this leaves the host out.
# verifyPublicAddress: false

# With a Prometheus, a release also stops if a tenant's real requests fail. Tenants' pods must reach it, so read README.md first.
# prometheus: { url: "http://prometheus.monitoring:9090" }

# The tag postgres:17 follows Debian's releases, and a new one can sort text differently, which breaks indexes. Pin one here.
# postgresTagSuffix: -trixie

# A dump runs on its server's node. With a PriorityClass above that of other pods, the server and its dumps get room on a full node.
# Setting it restarts every Database.
# databasePriorityClassName: databases

# The platform's own images can come from mirrors. Setting one restarts the databases and caches that use it.
# mirrors: { docker.io: registry.example.com/docker-hub, ghcr.io: registry.example.com/github }

# If namespaces deny traffic by default, the kinds can render the NetworkPolicies that they need. Read README.md first.
# networkPolicies: { proxies: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } } }] }

# On OpenShift, leave the user ids of the platform's own pods to the cluster.
# fixedUserIds: false

# DatabaseCluster needs an object store. database-cluster.md says how to set it up.
# backupStore:
#   path: s3://YOUR-BUCKET/production/{namespace}
#   endpoint: https://s3.example.com
