# Prometheus may read the components' metrics. It can't reach pods, so it scrapes the DNS servers through the API server's proxy.
apiVersion: v1
kind: Namespace
metadata: {name: compose-monitoring}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: prometheus, namespace: compose-monitoring}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: compose-prometheus}
rules:
  - {apiGroups: [""], resources: [nodes/metrics], verbs: [get]}
  - {nonResourceURLs: [/metrics], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: compose-prometheus}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: compose-prometheus}
subjects: [{kind: ServiceAccount, name: prometheus, namespace: compose-monitoring}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: compose-prometheus, namespace: kube-system}
rules:
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  - {apiGroups: [""], resources: [pods/proxy], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: compose-prometheus, namespace: kube-system}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: compose-prometheus}
subjects: [{kind: ServiceAccount, name: prometheus, namespace: compose-monitoring}]
