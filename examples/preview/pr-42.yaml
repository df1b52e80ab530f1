apiVersion: acme.example/v1
kind: Preview
metadata: { name: pr-42 }
spec:
  image: docker.io/nginxinc/nginx-unprivileged:1.29
  hours: 48
