# What a company's cluster demands in the namespace shop, beside Pod Security.
apiVersion: v1
kind: LimitRange
metadata: { name: limits, namespace: shop }
spec:
  limits:
    - type: Container
      min: { cpu: 10m, memory: 32Mi }
      default: { cpu: "1", memory: 512Mi }
      max: { cpu: "2", memory: 1Gi }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: deny-all, namespace: shop }
spec:
  podSelector: {}
  policyTypes: [Ingress, Egress]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: company }
spec:
  matchConstraints:
    namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: shop } }
    resourceRules: [{ apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods] }]
  validations:
    - expression: "['name', 'instance'].all(key, ('app.kubernetes.io/' + key) in object.metadata.labels)"
      message: a pod needs the standard labels
    - expression: "object.spec.containers.all(each, each.image.matches('^[^/]+[.][^/]+/'))"
      message: an image must name its registry
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: company }
spec: { policyName: company, validationActions: [Deny] }
