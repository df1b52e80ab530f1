# The fields of ACK's Queue that this example uses, for `slipway import`.
# To use more of them, import the operator's own CRD instead. Never apply this file to a cluster.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: queues.sqs.services.k8s.aws }
spec:
  group: sqs.services.k8s.aws
  scope: Namespaced
  names: { kind: Queue, plural: queues }
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: { status: {} }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [queueName]
              properties:
                queueName:
                  type: string
                  x-kubernetes-validations: [{ rule: self == oldSelf, message: a queue cannot be renamed }]
                visibilityTimeout: { type: string }
            status:
              type: object
              properties:
                conditions: { type: array, items: { type: object, x-kubernetes-preserve-unknown-fields: true } }
                queueURL: { type: string }
