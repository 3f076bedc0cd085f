export default `
RuntimeClass: A container runtime configuration.
  handler: Name of the CRI runtime handler. Immutable.
  overhead: Resource overhead per pod.
  scheduling: Nodes that have the handler.
Overhead: Resource overhead per pod.
  podFixed: Fixed overhead per pod.
Scheduling: Nodes that have a handler.
  nodeSelector: Labels of such nodes.
  tolerations: Tolerations added to the pods.
`;
