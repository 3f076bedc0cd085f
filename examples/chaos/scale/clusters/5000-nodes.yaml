# The cluster for zone-lost.yaml and api-server-herd.yaml: 5,000 hollow nodes in five zones. It has one API server, which therefore serves
# the watches of all nodes.
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
nodes:
  - role: control-plane
hollowNodePools:
  - name: hollow
    count: 5000
    zones: [zone-a, zone-b, zone-c, zone-d, zone-e]
    taints: []
flags:
  # By default, pods stay on a tainted node for five minutes, which is longer than the experiment. The eviction rates are the defaults.
  apiServer:
    default-not-ready-toleration-seconds: 10
    default-unreachable-toleration-seconds: 10
  # Large clusters need more than the default 20 and 50 requests a second.
  controllerManager: {kube-api-qps: 5000, kube-api-burst: 5000}
  scheduler: {kube-api-qps: 5000, kube-api-burst: 5000}
