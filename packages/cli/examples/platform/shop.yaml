apiVersion: platform.example/v1
kind: Site
metadata:
  name: shop
spec:
  image: registry.example.com/shop:1.0
  migrate: [npm, run, migrate]
