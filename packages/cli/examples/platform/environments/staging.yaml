# The config of the kinds in staging. Each kind takes the keys that it declares.
databaseMemory: 256Mi

# A release asks each WebApp through its Service and its host name. If pods cannot reach the cluster's public addresses, this leaves the host out.
# verifyPublicAddress: false

# The tag postgres:17 follows Debian's releases, and a new one can sort text differently, which breaks indexes. Pin one here.
# postgresTagSuffix: -trixie

# The platform's own images can come from mirrors. Setting one restarts the databases and caches that use it.
# mirrors: { docker.io: registry.example.com/docker-hub, ghcr.io: registry.example.com/github }

# If namespaces deny traffic by default, the kinds can render the NetworkPolicies that they need. Read README.md first.
# networkPolicies: { proxies: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: traefik } } }] }

# On OpenShift, leave the user ids of the platform's own pods to the cluster.
# fixedUserIds: false

# DatabaseCluster needs an object store. database-cluster.md says how to set it up.
# backupStore:
#   path: s3://YOUR-BUCKET/staging/{namespace}
#   endpoint: https://s3.example.com
