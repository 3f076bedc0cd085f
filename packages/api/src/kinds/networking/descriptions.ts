export default `
Ingress: Rules that route external HTTP traffic to Services.
IngressSpec: The rules.
  ingressClassName: IngressClass that selects the controller.
  defaultBackend: Backend for requests that match no rule.
  tls: Certificates for hosts.
  rules: Host rules. Without any, all traffic goes to the default backend.
IngressRule: Routing rules for a host.
  host: Hostname or *.domain. Unset matches all hosts.
  http: Rules by path.
HTTPIngressRuleValue: Rules by path.
  paths: The paths.
HTTPIngressPath: Routes a path to a backend.
  path: The path; it begins with a slash.
  pathType: Exact, Prefix (by path segment) or ImplementationSpecific.
  backend: Backend for matching requests.
IngressBackend: An Ingress backend.
  service: A service in the same namespace.
  resource: Another object in the same namespace.
IngressServiceBackend: A port of a service.
  port: The port.
ServiceBackendPort: A port of a service, by name or number.
  name: The name.
  number: Port number.
IngressTLS: A certificate for hosts.
  hosts: The hosts.
  secretName: Secret with certificate and key.
IngressStatus: Observed state of an Ingress.
  loadBalancer: Load balancer status.
IngressLoadBalancerStatus: Load balancer addresses.
  ingress: The addresses.
IngressLoadBalancerIngress: A load balancer address.
  ports: State of each port.
IngressPortStatus: Status of a load balancer port.
IngressClass: A class of Ingresses and its controller.
IngressClassSpec: The controller and its settings.
  controller: Name of the controller, as domain/name. Immutable.
  parameters: Object with settings for the controller.
IngressClassParametersReference: An object with settings.
  kind: Kind of the object.
  scope: Cluster or Namespace. Default: Cluster.
IPAddress: An allocated IP, such as a cluster IP. Its name is the address.
IPAddressSpec: Owner of the address.
  parentRef: The object that it is allocated to. Immutable.
ParentReference: The object that an IP is allocated to.
  group: Its API group; empty for Services.
  resource: Its resource, such as services.
  namespace: Its namespace.
  name: The name.
ServiceCIDR: CIDRs from which cluster IPs are allocated.
ServiceCIDRSpec: The CIDRs.
  cidrs: One CIDR per IP family. Immutable, but a second family can be added.
ServiceCIDRStatus: Observed state.
  conditions: Ready means that IPs can be allocated from it.
NetworkPolicy: Restricts network traffic to and from pods.
NetworkPolicySpec: Selected pods and allowed traffic.
  podSelector: Pods that the policy applies to; empty selects all in the namespace.
  ingress: Allowed inbound traffic. Without rules, none is allowed.
  egress: Allowed outbound traffic. Without rules, none is allowed.
  policyTypes: Ingress, Egress or both. Default: Ingress, plus Egress if there are egress rules.
NetworkPolicyIngressRule: Allowed inbound traffic.
  ports: Destination ports; unset means all.
  from: Sources; unset means all.
NetworkPolicyEgressRule: Allowed outbound traffic.
  ports: Destination ports; unset means all.
  to: Destinations; unset means all.
NetworkPolicyPort: Ports of a rule.
  port: Number or name; unset means all.
  endPort: Last port of a range.
NetworkPolicyPeer: A traffic source or destination.
  podSelector: Label selector for pods.
  namespaceSelector: Label selector for namespaces, ANDed with podSelector.
  ipBlock: A CIDR block.
IPBlock: A CIDR block.
  cidr: The CIDR, such as 10.0.0.0/8.
  except: CIDRs to exclude.
`;
