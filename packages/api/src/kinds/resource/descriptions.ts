export default `
DeviceClass: A category of devices that claims can request.
DeviceClassSpec: Device selectors and configuration.
  selectors: Selectors that a device of this class must all match.
  config: Driver configuration for devices of the class.
  extendedResourceName: Extended resource name under which pods can also request these devices.
ResourceClaim: A request for devices.
ResourceClaimSpec: The request. Immutable.
  devices: The devices.
ResourceClaimStatus: Allocation status.
  allocation: The allocated devices.
  reservedFor: Pods that may use them; at most 256.
  devices: Device status reported by drivers.
ResourceClaimTemplate: Template from which each pod gets its own ResourceClaim.
ResourceSlice: Devices of one pool, as their driver publishes them.
ResourceSliceSpec: The devices, and the nodes that can use them.
  driver: Name of the driver.
  pool: The pool that the devices belong to.
  nodeName: The only node that can use them.
  nodeSelector: Nodes that can use them.
  allNodes: Whether all nodes can use them.
  perDeviceNodeSelection: Whether node access is specified per device.
  sharedCounters: Counters shared by several devices.
  devices: The devices; at most 128.
DeviceClaim: Requested devices.
  requests: Device requests; at most 32.
  constraints: Constraints across the devices of several requests.
  config: Driver configuration.
DeviceRequest: A request for devices.
  exactly: A request without alternatives.
  firstAvailable: Alternatives; the first satisfiable one is used.
ExactDeviceRequest: Devices of one class.
  deviceClassName: The class.
  selectors: Additional device selectors.
  allocationMode: ExactCount, or All for every matching device. Default: ExactCount.
  count: Device count, for ExactCount. Default: 1.
  adminAccess: Requests admin access, even to devices in use, such as for monitoring.
  tolerations: Tolerated device taints.
  capacity: Capacity required from a shared device.
DeviceSubRequest = ExactDeviceRequest: One of several alternatives.
DeviceSelector: Selects devices.
  cel: The condition, as a CEL expression.
CELDeviceSelector: A condition on devices.
  expression: CEL that is true for a matching device. It can use device.driver, device.attributes and device.capacity.
DeviceConstraint: Constraints across the devices of several requests.
  requests: The requests; unset means all.
  matchAttribute: All devices must have the same value of this attribute.
  distinctAttribute: All devices must have different values of this attribute.
DeviceClassConfiguration: Driver configuration.
  opaque: Driver-specific configuration.
DeviceClaimConfiguration = DeviceClassConfiguration: Driver configuration for some requests.
  requests: The requests; unset means all.
OpaqueDeviceConfiguration: Driver-specific configuration.
  driver: Name of the driver.
  parameters: Parameters, as an arbitrary object.
DeviceToleration: Tolerates a device taint.
  effect: The effect that is tolerated; unset means all.
  tolerationSeconds: How long a pod may stay when its device gets such a taint. Unset: forever.
CapacityRequirements: Capacity required from a device.
  requests: Quantities by capacity name.
ResourceClaimConsumerReference: A consumer of a claim.
  resource: Its resource, such as pods.
AllocationResult: The allocation of a claim.
  devices: The devices.
  nodeSelector: Nodes where they can be used; unset means all.
  allocationTimestamp: When they were allocated.
DeviceAllocationResult: The allocated devices.
  results: The devices.
  config: Driver configuration.
DeviceRequestAllocationResult: An allocated device.
  request: The request that it is for.
  driver: Name of its driver.
  pool: Its pool.
  device: Its name in the pool.
  adminAccess: Whether it is allocated for admin access.
  tolerations: Taints that were tolerated.
  bindingConditions: Conditions that must become true before the pod is bound.
  bindingFailureConditions: Conditions that indicate a binding failure.
  shareID: ID of this share of the device.
  consumedCapacity: Device capacity that the claim consumes.
DeviceAllocationConfiguration = DeviceClaimConfiguration: Configuration and its source.
  source: FromClass or FromClaim.
  opaque: Driver-specific configuration.
AllocatedDeviceStatus = DeviceRequestAllocationResult: Driver-reported status of an allocated device.
  data: Driver-specific data.
  networkData: Network interface details.
NetworkDeviceData: A network device.
  interfaceName: Name of the interface in the pod.
  ips: Its addresses.
  hardwareAddress: Its MAC address.
ResourceClaimTemplateSpec: The claim that each pod gets.
ResourcePool: A pool of devices.
  generation: Incremented when the pool changes; slices of older generations are ignored.
  resourceSliceCount: How many slices the pool has.
Device: A device and its attributes.
  attributes: Attributes by name.
  capacity: Capacities by name, such as memory.
  consumesCounters: Shared counters that it consumes.
  nodeName: The only node that can use it.
  nodeSelector: Nodes that can use it.
  allNodes: Whether all nodes can use it.
  taints: Taints, which repel claims that don't tolerate them.
  bindsToNode: Whether its allocation is restricted to the chosen node.
  bindingConditions: Conditions that must become true before a pod with the device is bound.
  bindingFailureConditions: Conditions that indicate a binding failure.
  allowMultipleAllocations: Whether several claims can share it.
  nodeAllocatableResourceMappings: Node allocatable resources that it consumes.
DeviceAttribute: An attribute. Set exactly one field.
  int: An integer.
  bool: A boolean.
  string: A string of at most 64 characters.
  version: A version such as 1.2.3.
  ints: A list of integers.
  bools: A list of booleans.
  strings: A list of strings.
  versions: A list of versions.
DeviceCapacity: A capacity of a device.
  requestPolicy: Quantities that claims can request.
CapacityRequestPolicy: Allowed request quantities.
  default: Quantity for requests that specify none.
  validValues: Allowed quantities.
  validRange: Allowed range.
CapacityRequestPolicyRange: A range of quantities.
  min: Minimum.
  max: Maximum.
  step: Step size, counted from min.
DeviceCounterConsumption: A device's consumption from a counter set.
  counterSet: Name of the set.
  counters: Quantities by counter.
Counter: A quantity.
CounterSet: Counters shared by several devices.
  counters: Counters by name.
DeviceTaint: Repels claims without a matching toleration.
  effect: NoSchedule, NoExecute (also evicts pods that use it) or None.
  timeAdded: When it was set.
NodeAllocatableResourceMapping: Maps a device to node allocatable resources.
  capacityKey: Name of the capacity.
  allocationMultiplier: Multiplier for the quantity.
`;
