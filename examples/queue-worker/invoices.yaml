apiVersion: acme.example/v1
kind: QueueWorker
metadata: { name: invoices, namespace: default }
spec:
  image: docker.io/nginxinc/nginx-unprivileged:1.29
