# Powers off a node for 90 seconds. The pods of Deployments that run there must be replaced before it comes back.
# It is the node of a cluster DNS pod, so there is always one to replace. To name a node, replace `nodeOf` with `address: [worker1]`.
# That may be a control plane node, so the cluster needs three of them.
# Start the cluster with `--failover fast`, unless you want to see Kubernetes' default timeouts of five minutes.
apiVersion: flotilla.dev/v1alpha1
kind: Experiment
metadata:
  name: node-off
spec:
  description: The node of a cluster DNS pod loses power for 90 seconds.
  roles:
    - name: dns-server
      namespace: kube-system
      labelSelector: k8s-app=kube-dns
      service: kube-dns
      holders: many
  faults:
    entry: switch-off
    templates:
      - name: switch-off
        templateType: PhysicalMachineChaos
        deadline: 90s
        physicalmachineChaos:
          action: power-off
          mode: one
          nodeOf: dns-server
  expect:
    rescheduling: 1m
