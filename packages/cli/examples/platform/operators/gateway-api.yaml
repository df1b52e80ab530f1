# The fields of the Gateway API that WebApp uses, for `npm run import:operator`. Never apply this file to a cluster.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: httproutes.gateway.networking.k8s.io
  annotations: { api-approved.kubernetes.io: unapproved }
spec:
  group: gateway.networking.k8s.io
  scope: Namespaced
  names: { kind: HTTPRoute, plural: httproutes }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              properties:
                hostnames: { type: array, items: &text { type: string } }
                parentRefs:
                  type: array
                  items: &parent
                    type: object
                    required: [name]
                    properties:
                      {
                        group: *text,
                        kind: *text,
                        name: *text,
                        namespace: *text,
                        sectionName: *text,
                        port: { type: integer },
                      }
                rules: { type: array, items: { type: object, x-kubernetes-preserve-unknown-fields: true } }
            status:
              type: object
              properties:
                parents:
                  type: array
                  items:
                    type: object
                    required: [parentRef]
                    properties:
                      parentRef: *parent
                      controllerName: *text
                      conditions:
                        type: array
                        items:
                          type: object
                          properties:
                            type: *text
                            status: *text
                            reason: *text
                            message: *text
                            lastTransitionTime: *text
                            observedGeneration: { type: integer }
