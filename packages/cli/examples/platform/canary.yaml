# A Site of your own that gets each release before any tenant. README.md says what makes a good canary.
apiVersion: v1
kind: Namespace
metadata:
  name: canary
  labels:
    canary: "true"
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: platform.example/v1
kind: Site
metadata:
  name: canary
  namespace: canary
spec:
  # Take an image that is typical of your tenants, its migration, and a path that uses its database.
  image: docker.io/nginxinc/nginx-unprivileged:1.29
  migrate: [echo, There is nothing to migrate yet.]
  verifyPath: /
  # Take a name that leads to your cluster, and send it steady requests.
  host: canary.example.com
  cache: {}
  restricted: true
  replicas: 2
