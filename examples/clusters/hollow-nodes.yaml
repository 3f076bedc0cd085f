# One real node, and 1,100 hollow ones in two pools: flotilla up --config examples/clusters/hollow-nodes.yaml
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
nodes:
  - role: control-plane
hollowNodePools:
  - name: general
    count: 1000
    resources: {cpu: 16, memory: 64Gi}
    # These nodes accept every pod.
    taints: []
  - name: gpu
    count: 100
    resources: {cpu: 96, memory: 1Ti, gpus: 8}
    zones: [zone-a]
    labels: {accelerator: h100}
    taints: [{key: nvidia.com/gpu, effect: NoSchedule}]
    startLatency: 20s
