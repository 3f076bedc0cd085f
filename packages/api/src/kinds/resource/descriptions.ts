export default `
DeviceClass: Devices that claims may ask for by one name.
DeviceClassSpec: Which devices belong to the class, and their settings.
  selectors: What a device must be like to belong to the class. All must hold.
  config: Settings that the driver gets for devices of the class.
  extendedResourceName: Name of an extended resource by which pods may ask for such devices too.
ResourceClaim: Devices that a pod asks for.
ResourceClaimSpec: What is asked for. It cannot change.
  devices: The devices.
ResourceClaimStatus: What the claim has got.
  allocation: The devices that it has got.
  reservedFor: Pods that may use them; at most 256.
  devices: What drivers say of the devices.
ResourceClaimTemplate: Each pod that names it gets a ResourceClaim of its own.
ResourceSlice: Devices of one pool, as their driver publishes them.
ResourceSliceSpec: The devices, and the nodes that can use them.
  driver: Name of the driver.
  pool: The pool that the devices belong to.
  nodeName: The only node that can use them.
  nodeSelector: Nodes that can use them.
  allNodes: Whether all nodes can use them.
  perDeviceNodeSelection: Whether each device says itself which nodes can use it.
  sharedCounters: Amounts that several devices share.
  devices: The devices; at most 128.
DeviceClaim: Devices that are asked for.
  requests: What is asked for; at most 32.
  constraints: What must hold for devices of several requests together.
  config: Settings that the drivers get.
DeviceRequest: Devices of one kind.
  exactly: What is asked for.
  firstAvailable: Alternatives; the first one that can be had is taken.
ExactDeviceRequest: Devices of one class.
  deviceClassName: The class.
  selectors: What the devices must be like besides.
  allocationMode: ExactCount, or All for every device that fits. Default: ExactCount.
  count: How many, for ExactCount. Default: 1.
  adminAccess: Whether devices that others use are wanted as well, to watch over them.
  tolerations: Taints of devices that are no obstacle.
  capacity: How much is needed of a device that several claims share.
DeviceSubRequest = ExactDeviceRequest: One of several alternatives.
DeviceSelector: What a device must be like.
  cel: The condition, as a CEL expression.
CELDeviceSelector: A condition on devices.
  expression: CEL that yields true for a device that fits. It knows device.driver, device.attributes and device.capacity.
DeviceConstraint: What must hold for devices of several requests together.
  requests: The requests; nothing means all.
  matchAttribute: All devices must have the same value of this attribute.
  distinctAttribute: All devices must have different values of this attribute.
DeviceClassConfiguration: Settings that a driver gets.
  opaque: The settings, which only the driver understands.
DeviceClaimConfiguration = DeviceClassConfiguration: Settings that a driver gets for some requests.
  requests: The requests; nothing means all.
OpaqueDeviceConfiguration: Settings that only the driver understands.
  driver: Name of the driver.
  parameters: The settings, an object of any form.
DeviceToleration: A taint of devices that is no obstacle.
  effect: The effect that is tolerated; nothing means all.
  tolerationSeconds: How long a pod may stay when its device gets such a taint. Unset: forever.
CapacityRequirements: How much is needed of a device.
  requests: Amounts by the names of capacities.
ResourceClaimConsumerReference: Who may use the devices of a claim.
  resource: Its resource, such as pods.
AllocationResult: What a claim has got.
  devices: The devices.
  nodeSelector: Nodes where they can be used; nothing means all.
  allocationTimestamp: When they were given to the claim.
DeviceAllocationResult: The devices that a claim has got.
  results: The devices.
  config: Settings that their drivers get.
DeviceRequestAllocationResult: A device that a claim has got.
  request: The request that it is for.
  driver: Name of its driver.
  pool: Its pool.
  device: Its name in the pool.
  adminAccess: Whether the claim only watches over it.
  tolerations: Taints that were tolerated.
  bindingConditions: Conditions that must become true before the pod is bound.
  bindingFailureConditions: Conditions that say that the device can't be had after all.
  shareID: Tells this share of the device from others.
  consumedCapacity: How much of the device the claim takes.
DeviceAllocationConfiguration = DeviceClaimConfiguration: Settings, and where they are from.
  source: FromClass or FromClaim.
  opaque: The settings, which only the driver understands.
AllocatedDeviceStatus = DeviceRequestAllocationResult: What a driver says of a device that a claim has got.
  data: Anything else, in the driver's own form.
  networkData: What is known of a network device.
NetworkDeviceData: A network device.
  interfaceName: Name of the interface in the pod.
  ips: Its addresses.
  hardwareAddress: Its MAC address.
ResourceClaimTemplateSpec: The claim that each pod gets.
ResourcePool: Devices that belong together.
  generation: Rises when the pool's slices change; only those of the highest generation count.
  resourceSliceCount: How many slices the pool has.
Device: A device, and what is known of it.
  attributes: Its properties by name.
  capacity: Its amounts by name, such as memory.
  consumesCounters: What it takes of counters that it shares with other devices.
  nodeName: The only node that can use it.
  nodeSelector: Nodes that can use it.
  allNodes: Whether all nodes can use it.
  taints: Keep claims away that do not tolerate them.
  bindsToNode: Whether a claim that has it can be used on the chosen node alone.
  bindingConditions: Conditions that must become true before a pod with the device is bound.
  bindingFailureConditions: Conditions that say that the device can't be had after all.
  allowMultipleAllocations: Whether several claims may have it at once.
  nodeAllocatableResourceMappings: What it takes of the node's own resources.
DeviceAttribute: A property. Exactly one of its fields is set.
  int: An integer.
  bool: Yes or no.
  string: A text of at most 64 characters.
  version: A version such as 1.2.3.
  ints: Several integers.
  bools: Several truth values.
  strings: Several texts.
  versions: Several versions.
DeviceCapacity: An amount that a device has.
  requestPolicy: In which portions claims may take it.
CapacityRequestPolicy: In which portions an amount may be taken.
  default: The portion of claims that name none.
  validValues: The portions that there are.
  validRange: The range that portions lie in.
CapacityRequestPolicyRange: A range of amounts.
  min: The smallest.
  max: The greatest.
  step: Amounts are the smallest and multiples of this.
DeviceCounterConsumption: What a device takes of a set of counters.
  counterSet: Name of the set.
  counters: Amounts by counter.
Counter: An amount.
CounterSet: Amounts that several devices share.
  counters: The amounts by name.
DeviceTaint: Keeps claims away from a device.
  effect: NoSchedule, NoExecute to remove pods that use it as well, or None.
  timeAdded: When it was set.
NodeAllocatableResourceMapping: How a device counts against the node's own resources.
  capacityKey: The capacity that counts.
  allocationMultiplier: What it is multiplied by.
`;
