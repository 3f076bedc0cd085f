export default `
NodeMetrics: Recent resource usage of a node.
  timestamp: When it was measured.
  window: Sampling window.
  usage: Resource usage.
PodMetrics: Recent resource usage of a pod.
  timestamp: When it was measured.
  window: Sampling window.
  containers: Usage per container.
ContainerMetrics: Resource usage of a container.
  usage: Resource usage.
`;
