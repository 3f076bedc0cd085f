export default `
Pod: Containers that run together on one node, sharing network and volumes: the unit of scheduling.
  spec: Desired state of the pod.
  status: Observed state, reported by the kubelet.
PodSpec: Desired state of a pod.
  volumes: Volumes that the pod's containers may mount.
  initContainers: Containers that run to completion, in order, before the others start. One with restartPolicy Always is a sidecar and keeps running.
  containers: The pod's containers: at least one. None can be added or removed later.
  ephemeralContainers: Debug containers, added to the running pod through the ephemeralcontainers subresource.
  restartPolicy: When containers are restarted: Always, OnFailure or Never. Default: Always.
  terminationGracePeriodSeconds: Seconds between the stop signal and SIGKILL. Default: 30.
  activeDeadlineSeconds: Seconds after its start at which the pod is killed and marked failed.
  dnsPolicy: DNS resolution: ClusterFirst, ClusterFirstWithHostNet, Default (the node's resolver) or None (only dnsConfig).
  nodeSelector: Labels that the node must have.
  serviceAccountName: The service account that the pod runs as. Default: "default".
  serviceAccount: Deprecated: use serviceAccountName.
  automountServiceAccountToken: Whether the service account's token is mounted into the containers.
  nodeName: The pod's node. Set by the scheduler; setting it on creation bypasses scheduling.
  hostNetwork: Use the node's network namespace.
  hostPID: Use the node's PID namespace.
  hostIPC: Use the node's IPC namespace.
  shareProcessNamespace: Share one PID namespace among the pod's containers.
  securityContext: Pod-level security settings, which containers can override.
  imagePullSecrets: Secrets with credentials for the image registries.
  hostname: Hostname of the pod. Default: its name.
  hostnameOverride: Overrides the hostname inside the containers. No DNS record is created.
  subdomain: Makes the FQDN <hostname>.<subdomain>.<namespace>.svc.<cluster domain>.
  affinity: Node affinity, pod affinity and pod anti-affinity rules.
  schedulerName: Scheduler for the pod. Default: default-scheduler.
  tolerations: Node taints that the pod tolerates.
  hostAliases: Extra entries for the pod's /etc/hosts.
  priorityClassName: Name of the PriorityClass that gives the pod its priority.
  priority: Priority, from the PriorityClass. Higher is scheduled first and can preempt lower.
  dnsConfig: DNS settings merged with those of dnsPolicy.
  readinessGates: Additional conditions that must be true for the pod to be ready.
  runtimeClassName: RuntimeClass that selects the runtime handler.
  enableServiceLinks: Whether the namespace's Services are injected as environment variables. Default: true.
  preemptionPolicy: Whether it can preempt lower-priority pods: PreemptLowerPriority or Never.
  overhead: Resource overhead of the sandbox, from the RuntimeClass.
  topologySpreadConstraints: How pods like this one are spread over zones, nodes and other domains.
  setHostnameAsFQDN: Use the FQDN as the hostname. Default: false.
  os: Operating system that the containers require.
  hostUsers: False gives the pod a user namespace of its own. Default: true.
  schedulingGates: Gates that block scheduling. After creation they can only be removed.
  resourceClaims: ResourceClaims that must be allocated before the pod starts.
  resources: Pod-level resource requests and limits.
  schedulingGroup: The group of pods that this one is scheduled with.
PodSchedulingGroup: Pods that are scheduled together.
  podGroupName: Name of the PodGroup.
PodStatus: Observed state of a pod.
  phase: Lifecycle phase: Pending, Running, Succeeded, Failed or Unknown.
  nominatedNodeName: Node on which pods were preempted for this one.
  hostIP: IP address of the pod's node.
  hostIPs: All IP addresses of the pod's node.
  podIP: IP address of the pod.
  podIPs: IP addresses of the pod, at most one per IP family.
  startTime: When the kubelet accepted the pod.
  initContainerStatuses: State of each init container.
  containerStatuses: State of each container.
  ephemeralContainerStatuses: State of each ephemeral container.
  qosClass: Guaranteed, Burstable or BestEffort, from the containers' requests and limits.
  resize: Status of an in-place resize.
  resourceClaimStatuses: ResourceClaims generated for the pod.
  extendedResourceClaimStatus: The claim generated for extended resources backed by DRA.
  allocatedResources: Pod-level requests that the node has allocated.
  resources: Pod-level requests and limits in effect.
  nodeAllocatableResourceClaimStatuses: Node allocatable resources consumed by the pod's claims.
PodExtendedResourceClaimStatus: A claim generated for extended resources.
  requestMappings: Maps container resources to the claim's requests.
  resourceClaimName: Name of the claim.
ContainerExtendedResourceRequest: Maps a container's extended resource to a request.
  containerName: Name of the container.
  resourceName: Name of the extended resource.
  requestName: Name of the request in the claim.
NodeAllocatableResourceClaimStatus: Node allocatable resources consumed by a claim.
  resourceClaimName: Name of the claim.
  containers: Names of the containers that use the claim.
  resources: Quantity of each resource.
PodCondition: A pod condition, such as Ready or PodScheduled.
PodTemplate: A stored template for creating pods.
PodTemplateSpec: Template for creating pods.
  metadata: Labels and annotations of the pods.
  spec: Spec of the pods.
SecurityContext: Security settings of a container.
  capabilities: Linux capabilities to add or drop.
  privileged: Run with root's full privileges on the node. Default: false.
  seLinuxOptions: SELinux label of the container.
  windowsOptions: Settings for Windows.
  runAsUser: User ID of the processes. Default: the image's.
  runAsGroup: Group ID of the processes.
  runAsNonRoot: Refuse to start when it would run as root.
  readOnlyRootFilesystem: Mount the root filesystem read-only. Default: false.
  allowPrivilegeEscalation: Whether a process can gain privileges, as with setuid.
  procMount: How /proc is mounted: Default or Unmasked.
  seccompProfile: Seccomp profile.
  appArmorProfile: AppArmor profile of the container.
PodSecurityContext: Pod-level security settings.
  seLinuxOptions: SELinux label of all containers.
  windowsOptions: Settings for Windows.
  runAsUser: User ID of the processes. Default: the image's.
  runAsGroup: Group ID of the processes.
  runAsNonRoot: Refuse to start containers that would run as root.
  supplementalGroups: Additional group IDs of the first process.
  supplementalGroupsPolicy: Merge adds the image's groups; Strict uses only those given here.
  fsGroup: Group that owns the volumes, and that all processes belong to.
  sysctls: Kernel parameters of the pod.
  fsGroupChangePolicy: When the volumes' owner is changed: Always or OnRootMismatch.
  seccompProfile: Seccomp profile.
  appArmorProfile: AppArmor profile of the containers.
  seLinuxChangePolicy: How volumes get their SELinux label: MountOption or Recursive.
Capabilities: Linux capabilities of a container.
  add: Capabilities to add.
  drop: Capabilities to drop.
SELinuxOptions: Parts of an SELinux label.
  user: The user part.
  role: The role part.
  type: The type part.
  level: The level part.
SeccompProfile: A seccomp profile, which filters system calls.
  type: RuntimeDefault, Unconfined or Localhost.
  localhostProfile: File on the node, for Localhost.
AppArmorProfile: An AppArmor profile.
  type: RuntimeDefault, Unconfined or Localhost.
  localhostProfile: Profile loaded on the node, for Localhost.
WindowsSecurityContextOptions: Settings of a container on Windows.
  gmsaCredentialSpecName: Name of the GMSA credential spec.
  gmsaCredentialSpec: The GMSA credential spec itself.
  runAsUserName: User of the first process.
  hostProcess: Run as a HostProcess container.
Sysctl: A kernel parameter.
Affinity: Scheduling affinity rules.
  nodeAffinity: Node affinity rules.
  podAffinity: Rules that co-locate it with other pods.
  podAntiAffinity: Rules that separate it from other pods.
NodeAffinity: Node affinity rules.
  requiredDuringSchedulingIgnoredDuringExecution: Hard requirement on nodes. Later label changes don't evict the pod.
  preferredDuringSchedulingIgnoredDuringExecution: Soft preference: nodes score the sum of the matching weights.
PodAffinity: Rules that co-locate it with other pods.
  requiredDuringSchedulingIgnoredDuringExecution: Hard requirement: the topology domain must have matching pods.
  preferredDuringSchedulingIgnoredDuringExecution: Weighted preference for domains with matching pods.
PodAntiAffinity: Rules that separate it from other pods.
  requiredDuringSchedulingIgnoredDuringExecution: Hard requirement: the topology domain must have no matching pods.
  preferredDuringSchedulingIgnoredDuringExecution: Weighted preference against domains with matching pods.
NodeSelector: Nodes that match one of the terms.
  nodeSelectorTerms: The terms, ORed.
NodeSelectorTerm: Requirements, ANDed. An empty term matches nothing.
  matchExpressions: Requirements on node labels.
  matchFields: Requirements on node fields; only metadata.name.
NodeSelectorRequirement: A requirement on one label or field.
  operator: In, NotIn, Exists, DoesNotExist, Gt or Lt.
PreferredSchedulingTerm: A weighted term.
  weight: From 1 to 100.
  preference: Node selector term.
WeightedPodAffinityTerm: A weighted term.
  weight: From 1 to 100.
  podAffinityTerm: A pod selector and a topology key.
PodAffinityTerm: A pod selector and a topology key.
  labelSelector: Label selector for the pods.
  namespaces: Namespaces of the pods to match. Default: the pod's own.
  topologyKey: Node label whose values define the topology domains.
  matchLabelKeys: Labels of the new pod whose values the others must share.
  mismatchLabelKeys: Labels of the new pod whose values the others must not share.
TopologySpreadConstraint: How evenly pods are spread over topology domains.
  maxSkew: Maximum difference in matching pods between a domain and the least populated one.
  topologyKey: Node label whose values define the topology domains.
  whenUnsatisfiable: DoNotSchedule, or ScheduleAnyway for a soft constraint.
  labelSelector: Which pods are counted.
  minDomains: With fewer domains than this, the global minimum is 0.
  nodeAffinityPolicy: Honor counts only nodes matching the pod's node affinity and selector; Ignore counts all.
  nodeTaintsPolicy: Honor leaves out nodes with taints that the pod does not tolerate; Ignore counts all.
  matchLabelKeys: Labels of the new pod whose values the counted pods must share.
Toleration: Lets a pod run on nodes with a matching taint.
  key: The taint's key; empty with Exists for every key.
  operator: Equal or Exists. Default: Equal.
  value: The taint's value, for Equal.
  effect: The taint's effect; empty for every effect.
  tolerationSeconds: How long a NoExecute taint is tolerated. Default: forever.
HostAlias: An entry in the pod's /etc/hosts.
  hostnames: The names.
PodDNSConfig: DNS settings of a pod.
  nameservers: Nameserver IPs.
  searches: DNS search domains.
  options: Resolver options.
PodDNSConfigOption: A resolver option.
PodReadinessGate: A condition that readiness also depends on.
  conditionType: Type of the condition.
PodOS: Operating system of the containers.
  name: linux or windows.
PodSchedulingGate: A gate that blocks scheduling of the pod.
PodResourceClaim: A pod's ResourceClaim, by name or from a template.
  resourceClaimName: An existing claim.
  resourceClaimTemplateName: Template to generate a claim from.
PodResourceClaimStatus: The claim generated for an entry of spec.resourceClaims.
  resourceClaimName: Name of the claim.
PodIP: An address of the pod.
HostIP: An address of the node.
`;
