apiVersion: acme.example/v1
kind: Team
metadata: { name: checkout }
spec:
  developers: [checkout-developers]
  viewers: [support]
