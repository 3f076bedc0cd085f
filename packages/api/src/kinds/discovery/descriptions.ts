export default `
EndpointSlice: A subset of a Service's endpoints.
  addressType: IPv4, IPv6 or FQDN. Immutable.
  endpoints: The endpoints.
  ports: Their ports.
Endpoint: An endpoint address.
  addresses: Addresses of the endpoint, all equivalent.
  conditions: Readiness of the endpoint.
  targetRef: The backing object, usually a pod.
  deprecatedTopology: No longer used.
  nodeName: Node that hosts it.
  zone: Zone that it is in.
  hints: Topology hints for routing.
EndpointConditions: Readiness of an endpoint.
  ready: Whether it should receive new traffic.
  serving: Like ready, but regardless of termination.
  terminating: Whether it is terminating.
EndpointHints: Topology hints for routing.
  forZones: Clients in these zones.
  forNodes: Clients on these nodes.
ForZone: A zone.
ForNode: A node.
EndpointPort: An endpoint port.
  name: Name of the service's port.
`;
