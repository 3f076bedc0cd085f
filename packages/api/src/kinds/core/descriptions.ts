/** Descriptions of the core kinds, except for pods and volumes. */
export default `
Namespace: A scope for names: most objects belong to one, and authorization and quotas apply per namespace.
NamespaceSpec: Finalizers of a namespace.
  finalizers: Must be empty before removal; "kubernetes" waits for all contents to be deleted.
NamespaceStatus: Observed state.
  phase: Active, or Terminating during deletion.
NamespaceCondition: A condition of namespace deletion.
Node: A physical or virtual machine that runs pods.
NodeSpec: Desired state of a node.
  podCIDR: CIDR for its pod IPs.
  podCIDRs: CIDRs for its pod IPs, at most one per IP family.
  providerID: The cloud provider's instance ID, as provider://id.
  unschedulable: Cordons the node: no new pods are scheduled. Default: false.
  taints: Taints, which repel pods that don't tolerate them.
  configSource: No longer used.
  externalID: No longer used.
NodeStatus: Node status, reported by its kubelet.
  capacity: Total resources.
  allocatable: Resources available to pods.
  phase: No longer used.
  addresses: The node's addresses.
  daemonEndpoints: Ports of its daemons.
  nodeInfo: Versions and identifiers of its software and hardware.
  images: Images on the node.
  volumesInUse: Attached volumes that are mounted.
  volumesAttached: Volumes that are attached.
  config: No longer used.
  runtimeHandlers: Handlers of its container runtime.
  features: Features of its container runtime.
  declaredFeatures: Optional features that the kubelet supports. Pods that need one are only scheduled to nodes that declare it.
NodeCondition: A node condition, such as Ready or MemoryPressure.
  lastHeartbeatTime: When it was last reported.
NodeAddress: An address of a node.
  type: Hostname, InternalIP, ExternalIP, InternalDNS or ExternalDNS.
  address: The address.
NodeDaemonEndpoints: Ports of a node's daemons.
  kubeletEndpoint: Where the kubelet listens.
DaemonEndpoint: A port of a daemon.
  Port: Number of the port.
NodeSystemInfo: System information of a node.
  machineID: Identifier of the installation.
  systemUUID: Identifier of the hardware.
  bootID: Identifier of the current boot.
  kernelVersion: Version of the kernel.
  osImage: Name of the operating system.
  containerRuntimeVersion: Name and version of the container runtime.
  kubeletVersion: Version of the kubelet.
  kubeProxyVersion: Deprecated: version of kube-proxy.
  operatingSystem: linux or windows.
  architecture: CPU architecture.
  swap: Swap memory of the node.
NodeSwapStatus: Swap memory of a node.
  capacity: Size of the swap memory in bytes.
NodeConfigSource: No longer used.
  configMap: The ConfigMap.
ConfigMapNodeConfigSource: No longer used.
  kubeletConfigKey: Key in the ConfigMap.
NodeConfigStatus: No longer used.
  assigned: The assigned configuration.
  active: The configuration in use.
  lastKnownGood: The configuration to fall back to.
NodeRuntimeHandler: A handler of a container runtime.
  features: Supported features.
NodeRuntimeHandlerFeatures: Features of a runtime handler.
  recursiveReadOnlyMounts: Whether it supports recursive read-only mounts.
  userNamespaces: Whether it supports user namespaces.
NodeFeatures: Features of a container runtime.
  supplementalGroupsPolicy: Whether it supports supplementalGroupsPolicy.
AttachedVolume: A volume attached to a node.
  devicePath: Device path.
ContainerImage: An image on a node.
  names: Tags and digests.
  sizeBytes: Size in bytes.
Taint: Repels pods without a matching toleration.
  key: The taint's key.
  value: The taint's value.
  effect: NoSchedule, PreferNoSchedule, or NoExecute, which also evicts running pods.
  timeAdded: When it was added.
Service: A stable address that load-balances across a set of pods.
ServiceSpec: Selector, ports and type of a Service.
  ports: Ports of the service.
  selector: Label selector for the pods. Without one, endpoints must be managed separately.
  clusterIP: Virtual IP in the cluster. Allocated if unset; None makes the Service headless.
  clusterIPs: Cluster IPs, at most one per IP family.
  type: ClusterIP, NodePort (adds a port on each node), LoadBalancer (adds a load balancer) or ExternalName (a DNS alias).
  externalIPs: Additional IPs that nodes accept traffic for.
  sessionAffinity: ClientIP sends a client to the same pod each time. Default: None.
  loadBalancerIP: Deprecated: requested load balancer IP.
  loadBalancerSourceRanges: Client CIDRs that the load balancer allows.
  externalName: CNAME target for type ExternalName.
  externalTrafficPolicy: Cluster, or Local for node-local endpoints only, which preserves the source IP.
  healthCheckNodePort: Node port for the load balancer's health check of local endpoints.
  publishNotReadyAddresses: Publish endpoints even if they are not ready.
  sessionAffinityConfig: Session affinity settings.
  ipFamilies: IP families: IPv4, IPv6.
  ipFamilyPolicy: SingleStack, PreferDualStack or RequireDualStack.
  allocateLoadBalancerNodePorts: Whether a LoadBalancer also gets node ports. Default: true.
  loadBalancerClass: Selects the load balancer implementation.
  internalTrafficPolicy: Cluster, or Local for node-local endpoints only.
  trafficDistribution: Routing preference, such as PreferSameZone.
ServicePort: A port of a service.
  name: Name of the port; needed when there are several.
  port: Port of the service.
  targetPort: Number or name of the pods' port. Default: the same as port.
  nodePort: Port on each node. Allocated if unset.
ServiceStatus: Observed state of a Service.
  loadBalancer: Load balancer status.
LoadBalancerStatus: Load balancer status.
  ingress: Its addresses.
LoadBalancerIngress: A load balancer address.
  ipMode: VIP keeps the destination address, Proxy does not.
  ports: State of each port.
PortStatus: Status of a load balancer port.
SessionAffinityConfig: Session affinity settings.
  clientIP: Settings for ClientIP.
ClientIPConfig: Settings for ClientIP.
  timeoutSeconds: Affinity timeout in seconds. Default: 10800.
Endpoints: Addresses behind a service. Deprecated: see EndpointSlice.
  subsets: Groups of addresses with the same ports.
EndpointSubset: Addresses with the same ports.
  addresses: Ready addresses.
  notReadyAddresses: Unready addresses.
  ports: Their ports.
EndpointAddress: An endpoint address.
  nodeName: Node that hosts it.
  targetRef: The backing object, usually a pod.
EndpointPort: An endpoint port.
  name: Name of the service's port.
ConfigMap: Non-confidential configuration as key-value pairs.
  immutable: If true, the data cannot be updated.
  data: UTF-8 values by key.
  binaryData: Binary values, base64-encoded.
Secret: Sensitive data, such as passwords and keys.
  immutable: If true, the data cannot be updated.
  data: Values by key, base64-encoded.
  stringData: Write-only plain-text values, merged into data.
  type: Secret type, such as Opaque or kubernetes.io/tls. Immutable.
ServiceAccount: An identity for processes in pods.
  secrets: Secrets that its pods may use.
  imagePullSecrets: Registry credentials added to its pods.
  automountServiceAccountToken: Whether its pods get its token mounted.
Event: Something that happened to an object.
  involvedObject: The affected object.
  reason: Machine-readable reason.
  message: Human-readable message.
  source: Reporting component.
  firstTimestamp: When it first happened.
  lastTimestamp: When it last happened.
  count: Number of occurrences.
  type: Normal or Warning.
  eventTime: When it was first seen.
  series: Set if the event repeats.
  action: The action taken.
  related: A secondary object.
  reportingComponent: Reporting controller.
  reportingInstance: Instance of that controller.
EventSeries: A repeating event.
  count: Number of occurrences.
  lastObservedTime: When it last happened.
EventSource: The reporter of an event.
  component: Name of the component.
  host: Node that it runs on.
ObjectReference: Reference to an object.
  apiVersion: Group and version of the object.
  kind: Kind of the object.
  fieldPath: A field within it, such as spec.containers{name}.
LocalObjectReference: An object in the same namespace.
SecretReference: A Secret.
LimitRange: Minimum, maximum and default resources of pods, containers and PVCs in a namespace.
LimitRangeSpec: The limits.
  limits: One entry per type.
LimitRangeItem: Limits for one type.
  type: Pod, Container or PersistentVolumeClaim.
  max: Maximum per resource.
  min: Minimum per resource.
  default: Limits for containers that have none.
  defaultRequest: Requests for containers that have none.
  maxLimitRequestRatio: Maximum ratio of limit to request.
ResourceQuota: Limits total resource usage in a namespace.
ResourceQuotaSpec: Limits and scopes.
  hard: Hard limits on resources and object counts.
  scopes: Count only objects that match all these scopes.
  scopeSelector: Count only objects that match this selector.
ResourceQuotaStatus: Enforced limits and usage.
  hard: Enforced limits.
  used: Current usage.
ScopeSelector: Selects objects by quota scope.
  matchExpressions: The requirements.
ScopedResourceSelectorRequirement: A requirement on a quota scope.
  scopeName: Such as PriorityClass or Terminating.
  operator: In, NotIn, Exists or DoesNotExist.
ReplicationController: Keeps a number of identical pods running. Prefer a Deployment.
ReplicationControllerSpec: Pod template and replica count.
  selector: Pod selector. Default: the template's labels.
ReplicationControllerStatus: Observed replica counts.
  fullyLabeledReplicas: Number of pods with all labels of the template.
ReplicationControllerCondition: A status condition.
Binding: Binds a pod to a node.
  target: The node.
ComponentStatus: Health of a control plane component. Deprecated.
  conditions: Health conditions.
ComponentCondition: A health condition.
  type: Healthy.
  message: Health check response.
TopologySelectorTerm: Requirements on a node's labels.
  matchLabelExpressions: The requirements.
TopologySelectorLabelRequirement: Values that a node's label may have.
  values: The label must have one of these values.
`;
