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
flags:
  # Large clusters need more than the default 20 and 50 requests a second.
  controllerManager: {kube-api-qps: 5000, kube-api-burst: 5000}
  scheduler: {kube-api-qps: 5000, kube-api-burst: 5000}
