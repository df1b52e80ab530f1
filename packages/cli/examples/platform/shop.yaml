apiVersion: platform.example/v1
kind: Site
metadata:
  name: shop
spec:
  image: docker.io/nginxinc/nginx-unprivileged:1.29
  migrate: [echo, There is nothing to migrate yet.]
  restricted: true
