# The fields of an ExternalSecret that this example uses, for `slipway import`.
# To use more of them, import the operator's own CRD instead. Never apply this file to a cluster.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: externalsecrets.external-secrets.io }
spec:
  group: external-secrets.io
  scope: Namespaced
  names: { kind: ExternalSecret, plural: externalsecrets }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                refreshInterval: { type: string }
                secretStoreRef: { type: object, properties: { kind: { type: string }, name: { type: string } } }
                data:
                  type: array
                  items:
                    type: object
                    required: [secretKey, remoteRef]
                    properties:
                      secretKey: { type: string }
                      remoteRef: { type: object, required: [key], properties: { key: { type: string } } }
            status:
              type: object
              properties:
                conditions: { type: array, items: { type: object, x-kubernetes-preserve-unknown-fields: true } }
