/** Descriptions of everything about containers in pods: commands, environment, probes, resources and states. */
export default `
Container: One container of a pod.
  name: Name of the container, unique in the pod.
  image: Image to run.
  command: Program to run instead of the image's entry point. $(NAME) stands for a variable of the environment.
  args: Arguments of the program, instead of the image's. $(NAME) stands for a variable of the environment.
  workingDir: Directory that the program starts in, instead of the image's.
  ports: Ports that the container listens on. For information: others can be reached as well.
  envFrom: ConfigMaps and Secrets whose entries all become variables.
  env: Variables of the environment.
  resources: What the container needs and may use at most.
  resizePolicy: Whether a change of resources restarts the container.
  restartPolicy: When the container starts again after it ended: Always, OnFailure or Never. Always makes an init container a sidecar. Default: what the pod says.
  restartPolicyRules: When to restart the container, by its exit code. The first rule that matches decides; without a match restartPolicy does.
  volumeMounts: Volumes and where they appear in the container.
  volumeDevices: Block volumes and where they appear as devices.
  livenessProbe: Check whether the container is alive; it is restarted when not.
  readinessProbe: Check whether the container can serve; the pod gets no traffic from services when not.
  startupProbe: Check whether the container has started; the other probes wait for it.
  lifecycle: What to do after the start and before the end.
  terminationMessagePath: File whose content becomes the message of the ended container. Default: /dev/termination-log.
  terminationMessagePolicy: File, or FallbackToLogsOnError to take the end of the log where there is no file.
  imagePullPolicy: When the image is pulled: Always, IfNotPresent or Never. Default: Always for the tag latest, else IfNotPresent.
  securityContext: Rights and users of the container; they go before the pod's.
  stdin: Keep standard input open for attaching to it. Default: false.
  stdinOnce: Close standard input after the first client has left. Default: false.
  tty: Give the container a terminal. Default: false.
EphemeralContainer = Container: A container put into a running pod, for looking into it.
  targetContainerName: Container whose processes this one sees.
ContainerRestartRule: What happens when a container ends with certain exit codes.
  action: Restart starts the container again, RestartAllContainers every container of the pod.
  exitCodes: The exit codes that the rule is for.
ContainerRestartRuleOnExitCodes: A set of exit codes.
  operator: In: the codes in values; NotIn: all others.
  values: Exit codes, each once, at most 255.
ContainerPort: A port that a container listens on.
  name: Name of the port, for services to use.
  hostPort: Port on the node that leads to this one.
  containerPort: The port in the container.
  hostIP: Address on the node to bind the host port to.
ContainerResizePolicy: What a change of one resource does to the container.
  resourceName: The resource: cpu or memory.
  restartPolicy: NotRequired, or RestartContainer.
EnvVar: A variable of the environment.
  name: Name of the variable.
  value: Its value. $(NAME) stands for a variable defined before it.
  valueFrom: Where the value comes from, when it is not given here.
EnvVarSource: Where a variable's value comes from: one of these.
  fieldRef: A field of the pod, such as metadata.name or status.podIP.
  resourceFieldRef: A request or limit of a container.
  configMapKeyRef: An entry of a ConfigMap.
  secretKeyRef: An entry of a Secret.
  fileKeyRef: A variable in a file that an init container wrote.
EnvFromSource: A ConfigMap or Secret whose entries become variables.
  prefix: Put before each name.
  configMapRef: The ConfigMap.
  secretRef: The Secret.
ConfigMapKeySelector: One entry of a ConfigMap.
  key: The entry to take.
SecretKeySelector: One entry of a Secret.
  key: The entry to take.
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
  exec: Run a command in the container; exit code 0 is well.
  httpGet: Make an HTTP request; a code from 200 to 399 is well.
  tcpSocket: Open a TCP connection.
  grpc: Ask the gRPC health service.
  initialDelaySeconds: Wait this long after the container's start before the first check.
  timeoutSeconds: A check that takes longer has failed. Default: 1.
  periodSeconds: Check this often. Default: 10.
  successThreshold: So many successes in a row after a failure count as well. Default: 1.
  failureThreshold: So many failures in a row count as failed. Default: 3.
  terminationGracePeriodSeconds: Grace of the container when this probe ends it, instead of the pod's.
ExecAction: A command to run in the container.
  command: Program and arguments; no shell takes part.
HTTPGetAction: An HTTP request.
  path: Path to ask for.
  port: Number or name of the port.
  host: Host to connect to. Default: the pod's address.
  scheme: HTTP or HTTPS. Default: HTTP.
  httpHeaders: Headers to send.
HTTPHeader: A header of a request.
TCPSocketAction: A TCP connection.
  port: Number or name of the port.
  host: Host to connect to. Default: the pod's address.
GRPCAction: A call of the gRPC health service.
  service: Name of the service to ask about. Default: "".
SleepAction: A pause.
  seconds: How long.
Lifecycle: What to do at the beginning and the end of a container.
  postStart: Right after the start. If it fails the container is ended.
  preStop: Before the container is asked to end; it takes from the grace period.
  stopSignal: Signal that asks the container to end. Default: what the image says, or SIGTERM.
LifecycleHandler: What to do: one of these.
  exec: Run a command.
  httpGet: Make an HTTP request.
  tcpSocket: Deprecated; it does nothing.
  sleep: Wait.
ResourceRequirements: What is needed and what may be used.
  limits: The most that may be used of each resource.
  requests: What is set aside of each resource; the scheduler goes by it. Default: the limits.
  claims: Resource claims of the pod that the container uses.
ResourceClaim: A claim of the pod that a container uses.
  request: One request of the claim; empty for all of it.
ContainerStatus: State of a container.
  name: Name of the container.
  state: What it is doing.
  lastState: How it ended the last time.
  ready: Whether it passes its readiness probe.
  restartCount: How often it was started again.
  image: Image that runs.
  imageID: Exact image that runs.
  containerID: Identifier at the runtime, as runtime://id.
  started: Whether it has passed its startup probe.
  allocatedResources: What the node has set aside for it.
  resources: Requests and limits that hold now.
  volumeMounts: Its mounts.
  user: User that its first process started as.
  allocatedResourcesStatus: Health of the devices given to it.
  stopSignal: Signal that asks the container to end.
ContainerState: What a container is doing: one of these.
  waiting: It does not run yet.
  running: It runs.
  terminated: It has ended.
ContainerStateWaiting: Why a container does not run yet.
ContainerStateRunning: A container that runs.
  startedAt: When it was started.
ContainerStateTerminated: How a container ended.
  exitCode: Exit code of its first process.
  signal: Signal that ended it.
  startedAt: When it was started.
  finishedAt: When it ended.
  containerID: Identifier at the runtime, as runtime://id.
ContainerUser: User of a container.
  linux: User and groups on Linux.
LinuxContainerUser: User and groups on Linux.
  uid: User ID.
  gid: Group ID.
  supplementalGroups: Further groups.
ResourceStatus: Health of the devices of one resource.
  resources: The devices.
ResourceHealth: Health of one device.
  resourceID: Identifier of the device.
  health: Healthy, Unhealthy or Unknown.
  message: What the device driver says about it.
`;
