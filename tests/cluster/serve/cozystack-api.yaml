# An installation of cozystack-api, as far as its replacement depends on it. The test adds the certificate and the APIServices.
apiVersion: v1
kind: ServiceAccount
metadata: { name: cozystack-api, namespace: cozy-system }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: cozystack-api }
rules:
  - apiGroups: [""]
    resources: [namespaces, secrets, services, resourcequotas, nodes, persistentvolumeclaims]
    verbs: &read [get, list, watch]
  - { apiGroups: [""], resources: [secrets], verbs: [create, update, patch, delete] }
  - { apiGroups: [rbac.authorization.k8s.io], resources: [rolebindings], verbs: *read }
  - apiGroups: [admissionregistration.k8s.io]
    resources:
      - mutatingwebhookconfigurations
      - validatingwebhookconfigurations
      - validatingadmissionpolicies
      - validatingadmissionpolicybindings
    verbs: *read
  - {
      apiGroups: [flowcontrol.apiserver.k8s.io],
      resources: [flowschemas, prioritylevelconfigurations],
      verbs: [list, watch],
    }
  - { apiGroups: [cozystack.io], resources: ["*"], verbs: *read }
  - { apiGroups: [helm.toolkit.fluxcd.io], resources: ["*"], verbs: ["*"] }
  - { apiGroups: [kubevirt.io], resources: [kubevirts], verbs: *read }
  - apiGroups: [instancetype.kubevirt.io]
    resources: [virtualmachineclusterinstancetypes, virtualmachineclusterpreferences]
    verbs: *read
  - { apiGroups: [k8s.cni.cncf.io], resources: [network-attachment-definitions], verbs: *read }
  - { apiGroups: [storage.k8s.io], resources: [storageclasses], verbs: *read }
  - { apiGroups: [backups.cozystack.io], resources: [backupclasses, plans, backups], verbs: *read }
  - { apiGroups: [apps.cozystack.io], resources: [vmdisks], verbs: *read }
  - {
      apiGroups: [cilium.io],
      resources: [ciliumnetworkpolicies],
      verbs: [get, list, watch, create, update, patch, delete],
    }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: cozystack-api }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cozystack-api }
subjects: [{ kind: ServiceAccount, name: cozystack-api, namespace: cozy-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "cozystack:system:auth-delegator" }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator" }
subjects: [{ kind: ServiceAccount, name: cozystack-api, namespace: cozy-system }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: cozystack-api-auth-reader, namespace: kube-system }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: extension-apiserver-authentication-reader }
subjects: [{ kind: ServiceAccount, name: cozystack-api, namespace: cozy-system }]
---
apiVersion: v1
kind: Service
metadata: { name: cozystack-api, namespace: cozy-system }
spec:
  selector: { app: cozystack-api }
  ports: [{ port: 443, targetPort: https }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: cozystack-api, namespace: cozy-system }
spec:
  replicas: 2
  selector: { matchLabels: { app: cozystack-api } }
  template:
    metadata: { labels: { app: cozystack-api } }
    spec:
      serviceAccountName: cozystack-api
      containers:
        - name: cozystack-api
          image: example.com/cozystack-api:1
          args:
            - --tls-cert-file=/tmp/cozystack-api-certs/tls.crt
            - --tls-private-key-file=/tmp/cozystack-api-certs/tls.key
          ports: [{ name: https, containerPort: 443 }]
          volumeMounts: [{ name: cozystack-api-certs, mountPath: /tmp/cozystack-api-certs, readOnly: true }]
      volumes:
        - { name: cozystack-api-certs, secret: { secretName: cozystack-api-cert, defaultMode: 0400 } }
