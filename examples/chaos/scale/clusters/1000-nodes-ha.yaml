# The cluster for etcd-leader-in-rollout.yaml: three etcd members and 1,000 hollow nodes.
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
nodes:
  - role: control-plane
  - role: control-plane
  - role: control-plane
hollowNodePools:
  - name: hollow
    count: 1000
    taints: []
