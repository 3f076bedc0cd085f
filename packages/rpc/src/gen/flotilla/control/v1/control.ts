// Written by tools/gen-rpc.mjs from proto/flotilla/control/v1/control.proto. DO NOT EDIT.
import { FaultSet } from "./faults.ts";
import { serverStream, unary } from "../../../../method.ts";
import { MessageCodec } from "../../../../protobuf/message.ts";

export const Progress_State = { STARTED: 0, DONE: 1, FAILED: 2, INFO: 3 } as const;
export type Progress_State = (typeof Progress_State)[keyof typeof Progress_State];

export const ActRequest_Action = { KILL: 0, PAUSE: 1, RESUME: 2, RESTART: 3 } as const;
export type ActRequest_Action = (typeof ActRequest_Action)[keyof typeof ActRequest_Action];

export const CloudFault_Kind = { THROTTLED: 0, STUCK_DETACH: 1 } as const;
export type CloudFault_Kind = (typeof CloudFault_Kind)[keyof typeof CloudFault_Kind];

export const ProcessFault_State = { PAUSED: 0, DOWN: 1 } as const;
export type ProcessFault_State = (typeof ProcessFault_State)[keyof typeof ProcessFault_State];

export interface CloudAccessRequest {}
export const CloudAccessRequest: MessageCodec<CloudAccessRequest> = /* @__PURE__ */ new MessageCodec("");

export interface CloudAccessReply {
  socket: string;
  token: string;
}
export const CloudAccessReply: MessageCodec<CloudAccessReply> = /* @__PURE__ */ new MessageCodec("socket:1 string, token:2 string");

export interface ListMachinesRequest {}
export const ListMachinesRequest: MessageCodec<ListMachinesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface ListMachinesReply {
  machines: CloudMachine[];
}
export const ListMachinesReply: MessageCodec<ListMachinesReply> = /* @__PURE__ */ new MessageCodec("machines:1 [CloudMachine]", () => ({ CloudMachine }));

export interface CloudMachine {
  name: string;
  role: string;
  addresses: string[];
  state: string;
  labels: { [key: string]: string };
}
export const CloudMachine: MessageCodec<CloudMachine> = /* @__PURE__ */ new MessageCodec("name:1 string, role:2 string, addresses:3 [string], state:4 string, labels:5 {string}");

export interface AddMachineRequest {
  name: string;
  capacity: { [key: string]: string };
}
export const AddMachineRequest: MessageCodec<AddMachineRequest> = /* @__PURE__ */ new MessageCodec("name:1 string, capacity:2 {string}");

export interface AddMachineReply {}
export const AddMachineReply: MessageCodec<AddMachineReply> = /* @__PURE__ */ new MessageCodec("");

export interface RemoveMachineRequest {
  name: string;
}
export const RemoveMachineRequest: MessageCodec<RemoveMachineRequest> = /* @__PURE__ */ new MessageCodec("name:1 string");

export interface RemoveMachineReply {}
export const RemoveMachineReply: MessageCodec<RemoveMachineReply> = /* @__PURE__ */ new MessageCodec("");

export interface ClusterConfig {
  name: string;
  controlPlanes: number;
  workers: number;
  runtime: string;
  failover: string;
  apiPort: number;
  dockerEndpoint: string;
  configFile: string;
  folder: string;
  flags: FlagChange[];
  etcdProgram: string;
  servicesPort: number;
  cloudZones: string[];
  federation: boolean;
}
export const ClusterConfig: MessageCodec<ClusterConfig> = /* @__PURE__ */ new MessageCodec("name:1 string, controlPlanes:2 int, workers:3 int, runtime:4 string, failover:5 string, apiPort:6 int, dockerEndpoint:7 string, configFile:8 string, folder:9 string, flags:10 [FlagChange], etcdProgram:11 string, servicesPort:12 int, cloudZones:13 [string], federation:14 bool", () => ({ FlagChange }));

export interface FlagChange {
  component: string;
  name: string;
  value: string;
  remove: boolean;
}
export const FlagChange: MessageCodec<FlagChange> = /* @__PURE__ */ new MessageCodec("component:1 string, name:2 string, value:3 string, remove:4 bool");

export interface UpRequest {
  config: ClusterConfig | undefined;
  timeoutMs: number;
}
export const UpRequest: MessageCodec<UpRequest> = /* @__PURE__ */ new MessageCodec("config:1 ClusterConfig, timeoutMs:2 int", () => ({ ClusterConfig }));

export interface StopRequest {
  machine: string;
}
export const StopRequest: MessageCodec<StopRequest> = /* @__PURE__ */ new MessageCodec("machine:1 string");

export interface StartRequest {
  machine: string;
  timeoutMs: number;
}
export const StartRequest: MessageCodec<StartRequest> = /* @__PURE__ */ new MessageCodec("machine:1 string, timeoutMs:2 int");

export interface Progress {
  step: string;
  message: string;
  state: Progress_State;
  elapsedMs: number;
}
export const Progress: MessageCodec<Progress> = /* @__PURE__ */ new MessageCodec("step:1 string, message:2 string, state:3 int, elapsedMs:4 int");

export interface StatusRequest {}
export const StatusRequest: MessageCodec<StatusRequest> = /* @__PURE__ */ new MessageCodec("");

export interface Machine {
  name: string;
  role: string;
  address: string;
  state: string;
  runtime: string;
}
export const Machine: MessageCodec<Machine> = /* @__PURE__ */ new MessageCodec("name:1 string, role:2 string, address:3 string, state:4 string, runtime:5 string");

export interface Component {
  name: string;
  component: string;
  machine: string;
  pid: number;
  state: string;
  restarts: number;
  leader: boolean;
}
export const Component: MessageCodec<Component> = /* @__PURE__ */ new MessageCodec("name:1 string, component:2 string, machine:3 string, pid:4 int, state:5 string, restarts:6 int, leader:7 bool");

export interface StatusReply {
  config: ClusterConfig | undefined;
  state: string;
  server: string;
  machines: Machine[];
  components: Component[];
  warnings: string[];
}
export const StatusReply: MessageCodec<StatusReply> = /* @__PURE__ */ new MessageCodec("config:1 ClusterConfig, state:2 string, server:3 string, machines:4 [Machine], components:5 [Component], warnings:6 [string]", () => ({ ClusterConfig, Machine, Component }));

export interface ActRequest {
  action: ActRequest_Action;
  target: string;
}
export const ActRequest: MessageCodec<ActRequest> = /* @__PURE__ */ new MessageCodec("action:1 int, target:2 string");

export interface ActReply {
  components: Component[];
  message: string;
  atMs: number;
}
export const ActReply: MessageCodec<ActReply> = /* @__PURE__ */ new MessageCodec("components:1 [Component], message:2 string, atMs:3 int", () => ({ Component }));

export interface Fault {
  kind:
    | { $case: "process"; value: ProcessFault }
    | { $case: "network"; value: NetworkFault }
    | { $case: "store"; value: StoreFault }
    | { $case: "container"; value: ContainerFault }
    | { $case: "http"; value: HttpFault }
    | { $case: "dns"; value: DnsFault }
    | { $case: "stress"; value: StressFault }
    | { $case: "certificate"; value: CertificateFault }
    | { $case: "restart"; value: RestartFault }
    | { $case: "staleReads"; value: StaleReadsFault }
    | { $case: "clock"; value: ClockFault }
    | { $case: "cloud"; value: CloudFault }
    | undefined;
}
export const Fault: MessageCodec<Fault> = /* @__PURE__ */ new MessageCodec("kind.process:1 ProcessFault, kind.network:2 NetworkFault, kind.store:3 StoreFault, kind.container:4 ContainerFault, kind.http:5 HttpFault, kind.dns:6 DnsFault, kind.stress:7 StressFault, kind.certificate:8 CertificateFault, kind.restart:9 RestartFault, kind.staleReads:10 StaleReadsFault, kind.clock:11 ClockFault, kind.cloud:12 CloudFault", () => ({ ProcessFault, NetworkFault, StoreFault, ContainerFault, HttpFault, DnsFault, StressFault, CertificateFault, RestartFault, StaleReadsFault, ClockFault, CloudFault }));

export interface CloudFault {
  kind: CloudFault_Kind;
  requestsPerMinute: number;
  volume: string;
}
export const CloudFault: MessageCodec<CloudFault> = /* @__PURE__ */ new MessageCodec("kind:1 int, requestsPerMinute:2 int, volume:3 string");

export interface StaleReadsFault {
  machine: string;
}
export const StaleReadsFault: MessageCodec<StaleReadsFault> = /* @__PURE__ */ new MessageCodec("machine:1 string");

export interface RestartFault {
  machine: string;
}
export const RestartFault: MessageCodec<RestartFault> = /* @__PURE__ */ new MessageCodec("machine:1 string");

export interface ContainerFault {
  machine: string;
  podUid: string;
  containers: string[];
  state: ProcessFault_State;
  keepStopped: boolean;
}
export const ContainerFault: MessageCodec<ContainerFault> = /* @__PURE__ */ new MessageCodec("machine:1 string, podUid:2 string, containers:3 [string], state:4 int, keepStopped:5 bool");

export interface ProcessFault {
  target: string;
  state: ProcessFault_State;
}
export const ProcessFault: MessageCodec<ProcessFault> = /* @__PURE__ */ new MessageCodec("target:1 string, state:2 int");

export interface NetworkFault {
  flows: Flow[];
  lossPermille: number;
  rateBytes: number;
  delayMs: number;
  jitterMs: number;
  podFlows: PodFlow[];
  packets: PacketFaults | undefined;
}
export const NetworkFault: MessageCodec<NetworkFault> = /* @__PURE__ */ new MessageCodec("flows:1 [Flow], lossPermille:2 int, rateBytes:3 int, delayMs:4 int, jitterMs:5 int, podFlows:6 [PodFlow], packets:7 PacketFaults", () => ({ Flow, PodFlow, PacketFaults }));

export interface PacketFaults {
  duplicatePermille: number;
  corruptPermille: number;
  reorderPermille: number;
  reorderGap: number;
  lossCorrelationPermille: number;
  delayCorrelationPermille: number;
  duplicateCorrelationPermille: number;
  corruptCorrelationPermille: number;
  reorderCorrelationPermille: number;
  burstBytes: number;
  queueBytes: number;
  peakRateBytes: number;
  peakBurstBytes: number;
}
export const PacketFaults: MessageCodec<PacketFaults> = /* @__PURE__ */ new MessageCodec("duplicatePermille:1 int, corruptPermille:2 int, reorderPermille:3 int, reorderGap:4 int, lossCorrelationPermille:5 int, delayCorrelationPermille:6 int, duplicateCorrelationPermille:7 int, corruptCorrelationPermille:8 int, reorderCorrelationPermille:9 int, burstBytes:10 int, queueBytes:11 int, peakRateBytes:12 int, peakBurstBytes:13 int");

export interface Flow {
  from: string;
  to: string;
  toPorts: number[];
  fromPorts: number[];
}
export const Flow: MessageCodec<Flow> = /* @__PURE__ */ new MessageCodec("from:1 string, to:2 string, toPorts:3 [int], fromPorts:4 [int]");

export interface PodFlow {
  pod: PodPlace | undefined;
  incoming: boolean;
  addresses: string[];
  ports: number[];
}
export const PodFlow: MessageCodec<PodFlow> = /* @__PURE__ */ new MessageCodec("pod:1 PodPlace, incoming:2 bool, addresses:3 [string], ports:4 [int]", () => ({ PodPlace }));

export interface PodPlace {
  machine: string;
  uid: string;
}
export const PodPlace: MessageCodec<PodPlace> = /* @__PURE__ */ new MessageCodec("machine:1 string, uid:2 string");

export interface HttpFault {
  pod: PodPlace | undefined;
  port: number;
  responses: boolean;
  path: string;
  method: string;
  code: number;
  requestHeaders: { [key: string]: string };
  responseHeaders: { [key: string]: string };
  abort: boolean;
  delayMs: number;
  replace: HttpChange | undefined;
  patch: HttpChange | undefined;
  tls: TlsSecret | undefined;
}
export const HttpFault: MessageCodec<HttpFault> = /* @__PURE__ */ new MessageCodec("pod:1 PodPlace, port:2 int, responses:3 bool, path:4 string, method:5 string, code:6 int, requestHeaders:7 {string}, responseHeaders:8 {string}, abort:9 bool, delayMs:10 int, replace:11 HttpChange, patch:12 HttpChange, tls:13 TlsSecret", () => ({ PodPlace, HttpChange, TlsSecret }));

export interface TlsSecret {
  namespace: string;
  name: string;
  certName: string;
  keyName: string;
  caName: string;
}
export const TlsSecret: MessageCodec<TlsSecret> = /* @__PURE__ */ new MessageCodec("namespace:1 string, name:2 string, certName:3 string, keyName:4 string, caName:5 string");

export interface HttpChange {
  path: string;
  method: string;
  code: number;
  body: string;
  hasBody: boolean;
  queries: NameValue[];
  headers: NameValue[];
}
export const HttpChange: MessageCodec<HttpChange> = /* @__PURE__ */ new MessageCodec("path:1 string, method:2 string, code:3 int, body:4 string, hasBody:5 bool, queries:6 [NameValue], headers:7 [NameValue]", () => ({ NameValue }));

export interface NameValue {
  name: string;
  value: string;
}
export const NameValue: MessageCodec<NameValue> = /* @__PURE__ */ new MessageCodec("name:1 string, value:2 string");

export interface DnsFault {
  pod: PodPlace | undefined;
  random: boolean;
  patterns: string[];
}
export const DnsFault: MessageCodec<DnsFault> = /* @__PURE__ */ new MessageCodec("pod:1 PodPlace, random:2 bool, patterns:3 [string]", () => ({ PodPlace }));

export interface StressFault {
  target: string;
  pod: PodPlace | undefined;
  containers: string[];
  cpuWorkers: number;
  cpuLoadPercent: number;
  memoryWorkers: number;
  memoryBytes: number;
  memoryPercent: number;
  oomScoreAdj: number;
}
export const StressFault: MessageCodec<StressFault> = /* @__PURE__ */ new MessageCodec("target:1 string, pod:2 PodPlace, containers:3 [string], cpuWorkers:4 int, cpuLoadPercent:5 int, memoryWorkers:6 int, memoryBytes:7 int, memoryPercent:8 int, oomScoreAdj:9 int", () => ({ PodPlace }));

export interface ClockFault {
  target: string;
  pod: PodPlace | undefined;
  containers: string[];
  offsetMs: number;
}
export const ClockFault: MessageCodec<ClockFault> = /* @__PURE__ */ new MessageCodec("target:1 string, pod:2 PodPlace, containers:3 [string], offsetMs:4 int", () => ({ PodPlace }));

export interface CertificateFault {
  machine: string;
  component: string;
}
export const CertificateFault: MessageCodec<CertificateFault> = /* @__PURE__ */ new MessageCodec("machine:1 string, component:2 string");

export interface StoreFault {
  machine: string;
  faults: FaultSet | undefined;
}
export const StoreFault: MessageCodec<StoreFault> = /* @__PURE__ */ new MessageCodec("machine:1 string, faults:2 FaultSet", () => ({ FaultSet }));

export interface InjectRequest {
  fault: Fault | undefined;
  owner: string;
  leaseMs: number;
}
export const InjectRequest: MessageCodec<InjectRequest> = /* @__PURE__ */ new MessageCodec("fault:1 Fault, owner:2 string, leaseMs:3 int", () => ({ Fault }));

export interface ActiveFault {
  id: string;
  fault: Fault | undefined;
  owner: string;
  sinceMs: number;
  expiresMs: number;
  struck: number;
  effect: string;
}
export const ActiveFault: MessageCodec<ActiveFault> = /* @__PURE__ */ new MessageCodec("id:1 string, fault:2 Fault, owner:3 string, sinceMs:4 int, expiresMs:5 int, struck:6 int, effect:7 string", () => ({ Fault }));

export interface ActiveFaults {
  faults: ActiveFault[];
}
export const ActiveFaults: MessageCodec<ActiveFaults> = /* @__PURE__ */ new MessageCodec("faults:1 [ActiveFault]", () => ({ ActiveFault }));

export interface BreakRequest {
  action: string;
  targets: string[];
  oneWay: boolean;
  lossPercent: number;
  durationMs: number;
  owner: string;
  delayMs: number;
}
export const BreakRequest: MessageCodec<BreakRequest> = /* @__PURE__ */ new MessageCodec("action:1 string, targets:2 [string], oneWay:3 bool, lossPercent:4 int, durationMs:5 int, owner:6 string, delayMs:7 int");

export interface RenewRequest {
  ids: string[];
  leaseMs: number;
}
export const RenewRequest: MessageCodec<RenewRequest> = /* @__PURE__ */ new MessageCodec("ids:1 [string], leaseMs:2 int");

export interface HealRequest {
  ids: string[];
}
export const HealRequest: MessageCodec<HealRequest> = /* @__PURE__ */ new MessageCodec("ids:1 [string]");

export interface HealReply {
  faults: ActiveFault[];
  causes: string[];
  problems: string[];
}
export const HealReply: MessageCodec<HealReply> = /* @__PURE__ */ new MessageCodec("faults:1 [ActiveFault], causes:2 [string], problems:3 [string]", () => ({ ActiveFault }));

export interface ListFaultsRequest {}
export const ListFaultsRequest: MessageCodec<ListFaultsRequest> = /* @__PURE__ */ new MessageCodec("");

export interface PrepareFaultsRequest {}
export const PrepareFaultsRequest: MessageCodec<PrepareFaultsRequest> = /* @__PURE__ */ new MessageCodec("");

export interface PrepareFaultsReply {}
export const PrepareFaultsReply: MessageCodec<PrepareFaultsReply> = /* @__PURE__ */ new MessageCodec("");

export interface InstallChaosRequest {}
export const InstallChaosRequest: MessageCodec<InstallChaosRequest> = /* @__PURE__ */ new MessageCodec("");

export interface InstallChaosReply {}
export const InstallChaosReply: MessageCodec<InstallChaosReply> = /* @__PURE__ */ new MessageCodec("");

export interface LeaderRequest {
  component: string;
}
export const LeaderRequest: MessageCodec<LeaderRequest> = /* @__PURE__ */ new MessageCodec("component:1 string");

export interface LeaderReply {
  identity: string;
}
export const LeaderReply: MessageCodec<LeaderReply> = /* @__PURE__ */ new MessageCodec("identity:1 string");

export interface ReachRequest {
  address: string;
}
export const ReachRequest: MessageCodec<ReachRequest> = /* @__PURE__ */ new MessageCodec("address:1 string");

export interface ReachReply {
  socket: string;
}
export const ReachReply: MessageCodec<ReachReply> = /* @__PURE__ */ new MessageCodec("socket:1 string");

export interface StoreAccessRequest {}
export const StoreAccessRequest: MessageCodec<StoreAccessRequest> = /* @__PURE__ */ new MessageCodec("");

export interface StoreMember {
  machine: string;
  address: string;
}
export const StoreMember: MessageCodec<StoreMember> = /* @__PURE__ */ new MessageCodec("machine:1 string, address:2 string");

export interface StoreAccessReply {
  members: StoreMember[];
  ca: string;
  cert: string;
  key: string;
}
export const StoreAccessReply: MessageCodec<StoreAccessReply> = /* @__PURE__ */ new MessageCodec("members:1 [StoreMember], ca:2 string, cert:3 string, key:4 string", () => ({ StoreMember }));

export interface KubeconfigRequest {}
export const KubeconfigRequest: MessageCodec<KubeconfigRequest> = /* @__PURE__ */ new MessageCodec("");

export interface KubeconfigReply {
  yaml: string;
  context: string;
  server: string;
}
export const KubeconfigReply: MessageCodec<KubeconfigReply> = /* @__PURE__ */ new MessageCodec("yaml:1 string, context:2 string, server:3 string");

export interface LogsRequest {
  target: string;
  follow: boolean;
  tailLines: number;
  previous: boolean;
}
export const LogsRequest: MessageCodec<LogsRequest> = /* @__PURE__ */ new MessageCodec("target:1 string, follow:2 bool, tailLines:3 int, previous:4 bool");

export interface LogsReply {
  data: Buffer;
}
export const LogsReply: MessageCodec<LogsReply> = /* @__PURE__ */ new MessageCodec("data:1 bytes");

export interface PageRequest {
  once: boolean;
}
export const PageRequest: MessageCodec<PageRequest> = /* @__PURE__ */ new MessageCodec("once:1 bool");

export interface PageReply {
  url: string;
  servicesUrl: string;
}
export const PageReply: MessageCodec<PageReply> = /* @__PURE__ */ new MessageCodec("url:1 string, servicesUrl:2 string");

export interface EnterRequest {
  machine: string;
}
export const EnterRequest: MessageCodec<EnterRequest> = /* @__PURE__ */ new MessageCodec("machine:1 string");

export interface EnterReply {
  argv: string[];
  shell: string;
  env: { [key: string]: string };
  workdir: string;
}
export const EnterReply: MessageCodec<EnterReply> = /* @__PURE__ */ new MessageCodec("argv:1 [string], shell:2 string, env:3 {string}, workdir:4 string");

export interface ListeningRequest {
  pods: PodPlace[];
}
export const ListeningRequest: MessageCodec<ListeningRequest> = /* @__PURE__ */ new MessageCodec("pods:1 [PodPlace]", () => ({ PodPlace }));

export interface ListeningReply {
  pods: ListeningPod[];
}
export const ListeningReply: MessageCodec<ListeningReply> = /* @__PURE__ */ new MessageCodec("pods:1 [ListeningPod]", () => ({ ListeningPod }));

export interface ListeningPod {
  uid: string;
  ports: ListeningPort[];
}
export const ListeningPod: MessageCodec<ListeningPod> = /* @__PURE__ */ new MessageCodec("uid:1 string, ports:2 [ListeningPort]", () => ({ ListeningPort }));

export interface ListeningPort {
  port: number;
  onlyInside: boolean;
}
export const ListeningPort: MessageCodec<ListeningPort> = /* @__PURE__ */ new MessageCodec("port:1 int, onlyInside:2 bool");

export interface ServiceUrlRequest {
  namespace: string;
  name: string;
  beside: boolean;
}
export const ServiceUrlRequest: MessageCodec<ServiceUrlRequest> = /* @__PURE__ */ new MessageCodec("namespace:1 string, name:2 string, beside:3 bool");

export interface ServiceUrlReply {
  urls: string[];
}
export const ServiceUrlReply: MessageCodec<ServiceUrlReply> = /* @__PURE__ */ new MessageCodec("urls:1 [string]");

export interface Image {
  name: string;
  rootfs: string;
  entrypoint: string[];
  cmd: string[];
  env: { [key: string]: string };
  workdir: string;
  id: string;
  digest: string;
  sizeBytes: number;
}
export const Image: MessageCodec<Image> = /* @__PURE__ */ new MessageCodec("name:1 string, rootfs:2 string, entrypoint:3 [string], cmd:4 [string], env:5 {string}, workdir:6 string, id:7 string, digest:8 string, sizeBytes:9 int");

export interface AddImageRequest {
  image: Image | undefined;
  path: string;
}
export const AddImageRequest: MessageCodec<AddImageRequest> = /* @__PURE__ */ new MessageCodec("image:1 Image, path:2 string", () => ({ Image }));

export interface ListImagesRequest {}
export const ListImagesRequest: MessageCodec<ListImagesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface ListImagesReply {
  images: Image[];
}
export const ListImagesReply: MessageCodec<ListImagesReply> = /* @__PURE__ */ new MessageCodec("images:1 [Image]", () => ({ Image }));

export interface RemoveImageRequest {
  name: string;
}
export const RemoveImageRequest: MessageCodec<RemoveImageRequest> = /* @__PURE__ */ new MessageCodec("name:1 string");

export interface RemoveImageReply {}
export const RemoveImageReply: MessageCodec<RemoveImageReply> = /* @__PURE__ */ new MessageCodec("");

export interface PullImageRequest {
  name: string;
}
export const PullImageRequest: MessageCodec<PullImageRequest> = /* @__PURE__ */ new MessageCodec("name:1 string");

export interface LoadImagesRequest {
  path: string;
}
export const LoadImagesRequest: MessageCodec<LoadImagesRequest> = /* @__PURE__ */ new MessageCodec("path:1 string");

export interface PruneImagesRequest {}
export const PruneImagesRequest: MessageCodec<PruneImagesRequest> = /* @__PURE__ */ new MessageCodec("");

export interface PruneImagesReply {
  names: string[];
  freedBytes: number;
}
export const PruneImagesReply: MessageCodec<PruneImagesReply> = /* @__PURE__ */ new MessageCodec("names:1 [string], freedBytes:2 int");

export const ControlService = {
  up: /* @__PURE__ */ serverStream("/flotilla.control.v1.Control/Up", UpRequest, Progress),
  stop: /* @__PURE__ */ serverStream("/flotilla.control.v1.Control/Stop", StopRequest, Progress),
  start: /* @__PURE__ */ serverStream("/flotilla.control.v1.Control/Start", StartRequest, Progress),
  status: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Status", StatusRequest, StatusReply),
  act: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Act", ActRequest, ActReply),
  inject: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Inject", InjectRequest, ActiveFault),
  break: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Break", BreakRequest, ActiveFault),
  renew: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Renew", RenewRequest, ActiveFaults),
  heal: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Heal", HealRequest, HealReply),
  prepareFaults: /* @__PURE__ */ unary("/flotilla.control.v1.Control/PrepareFaults", PrepareFaultsRequest, PrepareFaultsReply),
  listFaults: /* @__PURE__ */ unary("/flotilla.control.v1.Control/ListFaults", ListFaultsRequest, ActiveFaults),
  installChaos: /* @__PURE__ */ unary("/flotilla.control.v1.Control/InstallChaos", InstallChaosRequest, InstallChaosReply),
  leader: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Leader", LeaderRequest, LeaderReply),
  reach: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Reach", ReachRequest, ReachReply),
  storeAccess: /* @__PURE__ */ unary("/flotilla.control.v1.Control/StoreAccess", StoreAccessRequest, StoreAccessReply),
  kubeconfig: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Kubeconfig", KubeconfigRequest, KubeconfigReply),
  logs: /* @__PURE__ */ serverStream("/flotilla.control.v1.Control/Logs", LogsRequest, LogsReply),
  page: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Page", PageRequest, PageReply),
  enter: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Enter", EnterRequest, EnterReply),
  serviceUrl: /* @__PURE__ */ unary("/flotilla.control.v1.Control/ServiceUrl", ServiceUrlRequest, ServiceUrlReply),
  listening: /* @__PURE__ */ unary("/flotilla.control.v1.Control/Listening", ListeningRequest, ListeningReply),
  addImage: /* @__PURE__ */ unary("/flotilla.control.v1.Control/AddImage", AddImageRequest, Image),
  listImages: /* @__PURE__ */ unary("/flotilla.control.v1.Control/ListImages", ListImagesRequest, ListImagesReply),
  removeImage: /* @__PURE__ */ unary("/flotilla.control.v1.Control/RemoveImage", RemoveImageRequest, RemoveImageReply),
  pullImage: /* @__PURE__ */ serverStream("/flotilla.control.v1.Control/PullImage", PullImageRequest, Progress),
  loadImages: /* @__PURE__ */ unary("/flotilla.control.v1.Control/LoadImages", LoadImagesRequest, ListImagesReply),
  pruneImages: /* @__PURE__ */ unary("/flotilla.control.v1.Control/PruneImages", PruneImagesRequest, PruneImagesReply),
  cloudAccess: /* @__PURE__ */ unary("/flotilla.control.v1.Control/CloudAccess", CloudAccessRequest, CloudAccessReply),
  listMachines: /* @__PURE__ */ unary("/flotilla.control.v1.Control/ListMachines", ListMachinesRequest, ListMachinesReply),
  addMachine: /* @__PURE__ */ unary("/flotilla.control.v1.Control/AddMachine", AddMachineRequest, AddMachineReply),
  removeMachine: /* @__PURE__ */ unary("/flotilla.control.v1.Control/RemoveMachine", RemoveMachineRequest, RemoveMachineReply),
};
