apiVersion: acme.example/v1
kind: Backend
metadata: { name: payments, namespace: default }
spec:
  image: docker.io/nginxinc/nginx-unprivileged:1.29
  secrets:
    API_TOKEN: payments/api-token
