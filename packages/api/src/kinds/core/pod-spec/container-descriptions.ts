/**
 * Descriptions of everything about containers in pods: commands, environment, probes, resources and
 * states.
 */
export default `
Container: One container of a pod.
  name: Name of the container, unique in the pod.
  image: Image to run.
  command: Overrides the image's entrypoint. $(NAME) expands to an environment variable.
  args: Overrides the image's CMD. $(NAME) expands to an environment variable.
  workingDir: Overrides the image's working directory.
  ports: Ports that the container listens on. Informational: unlisted ports are reachable too.
  envFrom: ConfigMaps and Secrets to import as environment variables.
  env: Environment variables.
  resources: Resource requests and limits.
  resizePolicy: Whether an in-place resize restarts the container.
  restartPolicy: When the container is restarted: Always, OnFailure or Never. Always makes an init container a sidecar. Default: the pod's policy.
  restartPolicyRules: Restart rules by exit code. The first match applies; otherwise restartPolicy does.
  volumeMounts: Volumes to mount in the container.
  volumeDevices: Raw block volumes to expose as devices.
  livenessProbe: Health check. The container is restarted if it fails.
  readinessProbe: Readiness check. While it fails, Services send the pod no traffic.
  startupProbe: Startup check. The other probes wait until it succeeds.
  lifecycle: The postStart and preStop hooks.
  terminationMessagePath: File from which the termination message is read. Default: /dev/termination-log.
  terminationMessagePolicy: File, or FallbackToLogsOnError to use the log's tail if a failed container left no message.
  imagePullPolicy: When the image is pulled: Always, IfNotPresent or Never. Default: Always for the tag latest, else IfNotPresent.
  securityContext: Security settings, which override the pod's.
  stdin: Keep standard input open for attaching to it. Default: false.
  stdinOnce: Close stdin after the first client detaches. Default: false.
  tty: Allocate a TTY. Default: false.
EphemeralContainer = Container: A debug container added to a running pod.
  targetContainerName: Container whose process namespace it joins.
ContainerRestartRule: The action to take on certain exit codes.
  action: Restart for this container, or RestartAllContainers for all in the pod.
  exitCodes: The exit codes that the rule is for.
ContainerRestartRuleOnExitCodes: A set of exit codes.
  operator: In: the codes in values; NotIn: all others.
  values: Exit codes, each once, at most 255.
ContainerPort: A port that a container listens on.
  name: Name of the port, for services to use.
  hostPort: Node's port that is forwarded to this one.
  containerPort: The port in the container.
  hostIP: Address on the node to bind the host port to.
ContainerResizePolicy: How a resize of one resource is applied.
  resourceName: The resource: cpu or memory.
  restartPolicy: NotRequired, or RestartContainer.
EnvVar: An environment variable.
  name: Name of the variable.
  value: Its value. $(NAME) expands to a variable defined earlier.
  valueFrom: Source of the value, instead of value.
EnvVarSource: Source of a variable's value. Set exactly one field.
  fieldRef: A field of the pod, such as metadata.name or status.podIP.
  resourceFieldRef: A request or limit of a container.
  configMapKeyRef: A ConfigMap key.
  secretKeyRef: A Secret key.
  fileKeyRef: A variable in a file that an init container wrote.
EnvFromSource: A ConfigMap or Secret to import as environment variables.
  prefix: Prefix for each name.
  configMapRef: The ConfigMap.
  secretRef: The Secret.
ConfigMapKeySelector: Selects a ConfigMap key.
  key: The key.
SecretKeySelector: Selects a Secret key.
  key: The key.
FileKeySelector: One variable in a file of an emptyDir volume.
  volumeName: Name of the volume in the pod.
  path: Relative path of the file in the volume.
  key: Name of the variable in the file.
  optional: Whether the file or the variable may be missing. Default: false.
ConfigMapEnvSource: A ConfigMap as environment.
SecretEnvSource: A Secret as environment.
ObjectFieldSelector: A field of an object.
  apiVersion: Version that the path is written for. Default: v1.
  fieldPath: Path of the field.
ResourceFieldSelector: A request or limit of a container.
  containerName: The container; needed in volumes.
  resource: Such as limits.cpu or requests.memory.
  divisor: Unit of the result. Default: 1.
Probe: A check of a container: one of exec, httpGet, tcpSocket and grpc.
  exec: Runs a command in the container; exit code 0 is success.
  httpGet: Sends an HTTP GET; status 200 to 399 is success.
  tcpSocket: Opens a TCP connection.
  grpc: Calls the gRPC health service.
  initialDelaySeconds: Seconds from container start to the first probe.
  timeoutSeconds: Probe timeout in seconds. Default: 1.
  periodSeconds: Seconds between probes. Default: 10.
  successThreshold: Consecutive successes needed after a failure. Default: 1.
  failureThreshold: Consecutive failures before the probe fails. Default: 3.
  terminationGracePeriodSeconds: Grace period when this probe kills the container; overrides the pod's.
ExecAction: A command to run in the container.
  command: Command and arguments, run without a shell.
HTTPGetAction: An HTTP request.
  path: Request path.
  port: Number or name of the port.
  host: Host to connect to. Default: the pod's address.
  scheme: HTTP or HTTPS. Default: HTTP.
  httpHeaders: Headers to send.
HTTPHeader: A header of a request.
TCPSocketAction: A TCP connection.
  port: Number or name of the port.
  host: Host to connect to. Default: the pod's address.
GRPCAction: A call of the gRPC health service.
  service: Service name in the health check. Default: "".
SleepAction: A pause.
  seconds: Duration in seconds.
Lifecycle: Container lifecycle hooks.
  postStart: Runs right after the start. If it fails, the container is killed.
  preStop: Runs before the stop signal is sent, within the grace period.
  stopSignal: Signal that stops the container. Default: the image's, or SIGTERM.
LifecycleHandler: A hook's action. Set exactly one field.
  exec: Run a command.
  httpGet: Make an HTTP request.
  tcpSocket: Deprecated; it does nothing.
  sleep: Wait.
ResourceRequirements: Resource requests and limits.
  limits: Maximum usage of each resource.
  requests: Resources reserved for it, used for scheduling. Default: the limits.
  claims: Resource claims of the pod that the container uses.
ResourceClaim: A claim of the pod that a container uses.
  request: One request of the claim; empty for all of it.
ContainerStatus: State of a container.
  name: Name of the container.
  state: Current state.
  lastState: State at the previous termination.
  ready: Whether it passes its readiness probe.
  restartCount: Number of restarts.
  image: The running image.
  imageID: ID of the running image.
  containerID: Container ID, as runtime://id.
  started: Whether it has passed its startup probe.
  allocatedResources: Resources that the node allocated to it.
  resources: Requests and limits in effect.
  volumeMounts: Its mounts.
  user: User that its first process started as.
  allocatedResourcesStatus: Health of its allocated devices.
  stopSignal: Signal that stops the container.
ContainerState: State of a container. One field is set.
  waiting: Set while it is waiting.
  running: Set while it is running.
  terminated: Set once it has terminated.
ContainerStateWaiting: Why a container is not running yet.
ContainerStateRunning: A running container.
  startedAt: When it was started.
ContainerStateTerminated: A terminated container.
  exitCode: Exit code of its main process.
  signal: Signal that killed it.
  startedAt: When it was started.
  finishedAt: When it terminated.
  containerID: Container ID, as runtime://id.
ContainerUser: User of a container.
  linux: User and groups on Linux.
LinuxContainerUser: User and groups on Linux.
  uid: User ID.
  gid: Group ID.
  supplementalGroups: Supplemental group IDs.
ResourceStatus: Health of the devices of one resource.
  resources: The devices.
ResourceHealth: Health of one device.
  resourceID: Identifier of the device.
  health: Healthy, Unhealthy or Unknown.
  message: Message from the device driver.
`;
