# Nodes with different configurations, and a host port that is forwarded into the cluster.
#   flotilla up --config examples/clusters/nodes.yaml
kind: Cluster
apiVersion: flotilla.dev/v1alpha1
name: nodes
nodes:
- role: control-plane
- role: worker
  labels: {disk: ssd}
  extraPortMappings:
  - {containerPort: 30080, hostPort: 8080}   # a Service's node port, at http://127.0.0.1:8080
- role: worker
  name: gpu
  taints:
  - {key: only, value: gpu, effect: NoSchedule}
  kubeletFlags:
    max-pods: 20
