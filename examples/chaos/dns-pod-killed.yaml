# Kills one of the two cluster DNS pods. Name resolution must recover within seconds, and the pod must be replaced.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: dns-pod-killed
spec:
  description: A cluster DNS pod is killed.
  proxyMode: nftables
  steadyState:
    - name: dns
      dns: { name: kubernetes.default.svc.cluster.local }
    - name: pods
      condition: { resource: deployments.v1.apps, namespace: kube-system, name: coredns, type: Available }
  load:
    - name: writes
      api: { verb: write }
  faults:
    entry: kill
    templates:
      - name: kill
        templateType: PodChaos
        podChaos:
          action: pod-kill
          mode: one
          selector:
            namespaces: [kube-system]
            labelSelectors: { k8s-app: kube-dns }
  expect:
    endpoints: 20s
    rescheduling: 1m
