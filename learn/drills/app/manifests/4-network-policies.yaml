apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: default-deny}
spec: {podSelector: {}, policyTypes: [Ingress]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: $web}
spec:
  podSelector: {matchLabels: {app: $web}}
  ingress:
  - ports: [{port: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: $api}
spec:
  podSelector: {matchLabels: {app: $api}}
  ingress:
  - from: [{podSelector: {matchLabels: {app: $web}}}]
    ports: [{port: $apiPort}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: $api-egress}
spec:
  podSelector: {matchLabels: {app: $api}}
  policyTypes: [Egress]
  egress:
  - to: [{podSelector: {matchLabels: {app: $db}}}]
    ports: [{port: $dbPort}]
  - to: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}}]
    ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: $db}
spec:
  podSelector: {matchLabels: {app: $db}}
  ingress:
  - from:
    - podSelector: {matchLabels: {app: $api}}
    - podSelector: {matchLabels: {app: report}}
    ports: [{port: $dbPort}]
