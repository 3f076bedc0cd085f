export default `
Pod: Containers that run together on one node, sharing network and volumes: the smallest thing that is scheduled.
  spec: What is to run, and how.
  status: How it runs; written by the kubelet of its node.
PodSpec: What a pod is to run, where and how.
  volumes: Volumes that the pod's containers may mount.
  initContainers: Containers that run one after the other, each to its end, before the others start. With restartPolicy Always one is a sidecar: it keeps running.
  containers: The containers of the pod: at least one. They cannot be added to or taken from later.
  ephemeralContainers: Containers put into the running pod to look into it; only through the pod's subresource of that name.
  restartPolicy: When ended containers start again: Always, OnFailure or Never. Default: Always.
  terminationGracePeriodSeconds: Seconds between asking the processes to end and killing them. Default: 30.
  activeDeadlineSeconds: The pod is failed and ended after so many seconds on its node.
  dnsPolicy: Where names are resolved: ClusterFirst, ClusterFirstWithHostNet, Default (as the node does) or None (as dnsConfig says).
  nodeSelector: Labels that the node must have.
  serviceAccountName: The service account that the pod acts as. Default: "default".
  serviceAccount: Old name of serviceAccountName.
  automountServiceAccountToken: Whether the service account's token is mounted into the containers.
  nodeName: The node that runs the pod. The scheduler sets it; a pod made with it is not scheduled.
  hostNetwork: Use the node's network instead of an own one.
  hostPID: See the node's processes.
  hostIPC: Share the node's inter-process communication.
  shareProcessNamespace: Let all containers of the pod see each other's processes.
  securityContext: Rights and users of all containers; a container's own settings go first.
  imagePullSecrets: Secrets with credentials for the image registries.
  hostname: Host name of the pod. Default: its name.
  hostnameOverride: Host name that the containers see in place of hostname. DNS does not know it.
  subdomain: With it the full host name is hostname.subdomain.namespace.svc and the cluster's domain.
  affinity: Rules about nodes and other pods that decide where the pod may or should run.
  schedulerName: Which scheduler places the pod. Default: default-scheduler.
  tolerations: Taints of nodes that the pod puts up with.
  hostAliases: Further lines for the pod's hosts file.
  priorityClassName: Name of the PriorityClass that gives the pod its priority.
  priority: The priority as a number, from its class: higher goes first, and may displace lower.
  dnsConfig: DNS settings beside those of dnsPolicy.
  readinessGates: Further conditions that must be true for the pod to be ready.
  runtimeClassName: RuntimeClass that says which container runtime runs the pod.
  enableServiceLinks: Whether the namespace's services stand in the containers' environment. Default: true.
  preemptionPolicy: Whether the pod may displace others of lower priority: PreemptLowerPriority or Never.
  overhead: What the pod needs beyond its containers, from its RuntimeClass.
  topologySpreadConstraints: How pods like this one are spread over zones, nodes and other domains.
  setHostnameAsFQDN: Use the full domain name as host name. Default: false.
  os: The operating system that the containers are made for.
  hostUsers: False gives the pod a user namespace of its own. Default: true.
  schedulingGates: The pod is not scheduled while there are any; they can only be taken away.
  resourceClaims: Resource claims that must be met before the pod starts.
  resources: What all containers of the pod together need and may use.
  schedulingGroup: The group of pods that this one is scheduled with.
PodSchedulingGroup: Pods that are scheduled together.
  podGroupName: Name of the PodGroup.
PodStatus: What is known of a pod's life.
  phase: Summary of its life: Pending, Running, Succeeded, Failed or Unknown.
  nominatedNodeName: Node where lower pods were displaced to make room for this one.
  hostIP: IP address of the pod's node.
  hostIPs: All IP addresses of the pod's node.
  podIP: IP address of the pod.
  podIPs: IP addresses of the pod, at most one of each family.
  startTime: When the kubelet took the pod in hand.
  initContainerStatuses: State of each init container.
  containerStatuses: State of each container.
  ephemeralContainerStatuses: State of each ephemeral container.
  qosClass: Guaranteed, Burstable or BestEffort, from the containers' requests and limits.
  resize: How far a change of the containers' resources has come.
  resourceClaimStatuses: The claims that were made for the pod.
  extendedResourceClaimStatus: The claim that was made for extended resources which a device driver offers.
  allocatedResources: Requests of the whole pod that the node has granted.
  resources: Requests and limits that are in force for the whole pod.
  nodeAllocatableResourceClaimStatuses: What the pod's claims take of the node's own resources.
PodExtendedResourceClaimStatus: A claim that was made for extended resources.
  requestMappings: Which request of the claim stands for which resource of a container.
  resourceClaimName: Name of the claim.
ContainerExtendedResourceRequest: A container's extended resource and the request that stands for it.
  containerName: Name of the container.
  resourceName: Name of the extended resource.
  requestName: Name of the request in the claim.
NodeAllocatableResourceClaimStatus: What a claim takes of the node's own resources.
  resourceClaimName: Name of the claim.
  containers: Names of the containers that use the claim.
  resources: How much of each resource it takes.
PodCondition: One aspect of a pod's state, such as Ready or PodScheduled.
PodTemplate: A pod's description, kept for making pods from it.
PodTemplateSpec: What pods made from a template are to be.
  metadata: Labels and annotations of the pods.
  spec: What the pods are to run.
SecurityContext: Rights and users of a container.
  capabilities: Kernel capabilities to add or drop.
  privileged: All rights of root on the node. Default: false.
  seLinuxOptions: SELinux label of the container.
  windowsOptions: Settings for Windows.
  runAsUser: User ID of the processes. Default: the image's.
  runAsGroup: Group ID of the processes.
  runAsNonRoot: Refuse to start when it would run as root.
  readOnlyRootFilesystem: Mount the root file system read-only. Default: false.
  allowPrivilegeEscalation: Whether a process may get more rights than its parent.
  procMount: How /proc is mounted: Default or Unmasked.
  seccompProfile: System calls that are allowed.
  appArmorProfile: AppArmor profile of the container.
PodSecurityContext: Rights and users of all containers of a pod.
  seLinuxOptions: SELinux label of all containers.
  windowsOptions: Settings for Windows.
  runAsUser: User ID of the processes. Default: the image's.
  runAsGroup: Group ID of the processes.
  runAsNonRoot: Refuse to start containers that would run as root.
  supplementalGroups: Further groups of the first process.
  supplementalGroupsPolicy: Merge with the groups of the image, or Strict to take only those given here.
  fsGroup: Group that owns the volumes, and that all processes belong to.
  sysctls: Kernel parameters of the pod.
  fsGroupChangePolicy: When the volumes' owner is changed: Always or OnRootMismatch.
  seccompProfile: System calls that are allowed.
  appArmorProfile: AppArmor profile of the containers.
  seLinuxChangePolicy: How volumes get their SELinux label: MountOption or Recursive.
Capabilities: Kernel capabilities of a container.
  add: Those to add.
  drop: Those to take away.
SELinuxOptions: Parts of an SELinux label.
  user: The user part.
  role: The role part.
  type: The type part.
  level: The level part.
SeccompProfile: Which system calls are allowed.
  type: RuntimeDefault, Unconfined or Localhost.
  localhostProfile: File on the node, for Localhost.
AppArmorProfile: Which AppArmor profile holds.
  type: RuntimeDefault, Unconfined or Localhost.
  localhostProfile: Profile loaded on the node, for Localhost.
WindowsSecurityContextOptions: Settings of a container on Windows.
  gmsaCredentialSpecName: Name of the GMSA credential spec.
  gmsaCredentialSpec: The GMSA credential spec itself.
  runAsUserName: User of the first process.
  hostProcess: Run as a process of the host.
Sysctl: A kernel parameter.
Affinity: Where a pod may or should run.
  nodeAffinity: Rules about nodes.
  podAffinity: Rules about being near other pods.
  podAntiAffinity: Rules about being away from other pods.
NodeAffinity: Rules about nodes.
  requiredDuringSchedulingIgnoredDuringExecution: Only nodes that match will do. Later changes of a node don't move the pod.
  preferredDuringSchedulingIgnoredDuringExecution: Nodes that match are better, by the weights added up.
PodAffinity: Rules about being near other pods.
  requiredDuringSchedulingIgnoredDuringExecution: Only places near such pods will do.
  preferredDuringSchedulingIgnoredDuringExecution: Places near such pods are better, by the weights added up.
PodAntiAffinity: Rules about being away from other pods.
  requiredDuringSchedulingIgnoredDuringExecution: Places near such pods will not do.
  preferredDuringSchedulingIgnoredDuringExecution: Places near such pods are worse, by the weights added up.
NodeSelector: Nodes that match one of the terms.
  nodeSelectorTerms: The terms; one is enough.
NodeSelectorTerm: Requirements that must all hold; an empty term matches nothing.
  matchExpressions: About the node's labels.
  matchFields: About the node's fields; only metadata.name.
NodeSelectorRequirement: What must hold of one label or field.
  operator: In, NotIn, Exists, DoesNotExist, Gt or Lt.
PreferredSchedulingTerm: A rule with its weight.
  weight: From 1 to 100.
  preference: Which nodes.
WeightedPodAffinityTerm: A rule with its weight.
  weight: From 1 to 100.
  podAffinityTerm: Which pods, and what near means.
PodAffinityTerm: Which pods, and what near means.
  labelSelector: The pods, by their labels.
  namespaces: Namespaces to look for them in. Default: the pod's own.
  topologyKey: Nodes with the same value of this label are one place.
  matchLabelKeys: Labels of the new pod whose values the others must share.
  mismatchLabelKeys: Labels of the new pod whose values the others must not share.
TopologySpreadConstraint: How evenly pods are spread over places.
  maxSkew: How many more matching pods one place may have than the one with fewest.
  topologyKey: Nodes with the same value of this label are one place.
  whenUnsatisfiable: DoNotSchedule, or ScheduleAnyway to prefer it only.
  labelSelector: Which pods are counted.
  minDomains: With fewer places than this, the fewest counts as 0.
  nodeAffinityPolicy: Honor counts only nodes that the pod's node rules allow; Ignore counts all.
  nodeTaintsPolicy: Honor leaves out nodes with taints that the pod does not tolerate; Ignore counts all.
  matchLabelKeys: Labels of the new pod whose values the counted pods must share.
Toleration: A taint that the pod puts up with.
  key: The taint's key; empty with Exists for every key.
  operator: Equal or Exists. Default: Equal.
  value: The taint's value, for Equal.
  effect: The taint's effect; empty for every effect.
  tolerationSeconds: How long a NoExecute taint is put up with; nothing means forever.
HostAlias: Names for an address in the pod's hosts file.
  hostnames: The names.
PodDNSConfig: DNS settings of a pod.
  nameservers: Servers to ask.
  searches: Domains to try for short names.
  options: Resolver options.
PodDNSConfigOption: A resolver option.
PodReadinessGate: A condition that readiness also depends on.
  conditionType: Type of the condition.
PodOS: Operating system of the containers.
  name: linux or windows.
PodSchedulingGate: Something that the pod waits for before it is scheduled.
PodResourceClaim: A claim of the pod, by name or made from a template.
  resourceClaimName: An existing claim.
  resourceClaimTemplateName: Template that a claim is made from.
PodResourceClaimStatus: The claim that was made for an entry of spec.resourceClaims.
  resourceClaimName: Name of the claim.
PodIP: An address of the pod.
HostIP: An address of the node.
`;
