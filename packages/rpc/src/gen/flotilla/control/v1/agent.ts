// Written by tools/gen-rpc.mjs from proto/flotilla/control/v1/agent.proto. DO NOT EDIT.
import { DnsFault, HttpFault, NetworkFault, StressFault } from "./control.ts";
import { MessageCodec } from "../../../../protobuf/message.ts";

export interface AgentTask {
  id: string;
  kind:
    | { $case: "link"; value: LinkTask }
    | { $case: "http"; value: HttpTask }
    | { $case: "dns"; value: DnsTask }
    | { $case: "stress"; value: StressTask }
    | { $case: "storeWatch"; value: StoreWatchTask }
    | { $case: "clock"; value: ClockTask }
    | undefined;
}
export const AgentTask: MessageCodec<AgentTask> = /* @__PURE__ */ new MessageCodec("id:1 string, kind.link:2 LinkTask, kind.http:3 HttpTask, kind.dns:4 DnsTask, kind.stress:5 StressTask, kind.storeWatch:6 StoreWatchTask, kind.clock:7 ClockTask", () => ({ LinkTask, HttpTask, DnsTask, StressTask, StoreWatchTask, ClockTask }));

export interface LinkTask {
  cards: NetworkCard[];
  fault: NetworkFault | undefined;
}
export const LinkTask: MessageCodec<LinkTask> = /* @__PURE__ */ new MessageCodec("cards:1 [NetworkCard], fault:2 NetworkFault", () => ({ NetworkCard, NetworkFault }));

export interface NetworkCard {
  network: string;
  device: string;
  matches: string[];
}
export const NetworkCard: MessageCodec<NetworkCard> = /* @__PURE__ */ new MessageCodec("network:1 string, device:2 string, matches:3 [string]");

export interface HttpTask {
  fault: HttpFault | undefined;
  tls: TlsFiles | undefined;
  network: string;
}
export const HttpTask: MessageCodec<HttpTask> = /* @__PURE__ */ new MessageCodec("fault:1 HttpFault, tls:2 TlsFiles, network:3 string", () => ({ HttpFault, TlsFiles }));

export interface TlsFiles {
  cert: string;
  key: string;
  ca: string;
}
export const TlsFiles: MessageCodec<TlsFiles> = /* @__PURE__ */ new MessageCodec("cert:1 string, key:2 string, ca:3 string");

export interface DnsTask {
  questions: NetworkCard | undefined;
  answers: NetworkCard | undefined;
  fault: DnsFault | undefined;
}
export const DnsTask: MessageCodec<DnsTask> = /* @__PURE__ */ new MessageCodec("questions:1 NetworkCard, answers:2 NetworkCard, fault:3 DnsFault", () => ({ NetworkCard, DnsFault }));

export interface StoreWatchTask {
  network: string;
  address: string;
  client: KeyFiles | undefined;
  ca: string;
  members: StoreEnd[];
}
export const StoreWatchTask: MessageCodec<StoreWatchTask> = /* @__PURE__ */ new MessageCodec("network:1 string, address:2 string, client:3 KeyFiles, ca:4 string, members:5 [StoreEnd]", () => ({ KeyFiles, StoreEnd }));

export interface StoreEnd {
  address: string;
  port: number;
  server: KeyFiles | undefined;
}
export const StoreEnd: MessageCodec<StoreEnd> = /* @__PURE__ */ new MessageCodec("address:1 string, port:2 int, server:3 KeyFiles", () => ({ KeyFiles }));

export interface KeyFiles {
  cert: string;
  key: string;
}
export const KeyFiles: MessageCodec<KeyFiles> = /* @__PURE__ */ new MessageCodec("cert:1 string, key:2 string");

export interface StressTask {
  containers: StressedContainer[];
  fault: StressFault | undefined;
}
export const StressTask: MessageCodec<StressTask> = /* @__PURE__ */ new MessageCodec("containers:1 [StressedContainer], fault:2 StressFault", () => ({ StressedContainer, StressFault }));

export interface StressedContainer {
  name: string;
  cgroups: string[];
  memoryBytes: number;
  usedBytes: number;
}
export const StressedContainer: MessageCodec<StressedContainer> = /* @__PURE__ */ new MessageCodec("name:1 string, cgroups:2 [string], memoryBytes:3 int, usedBytes:4 int");

export interface ClockTask {
  processes: TargetProcess[];
  offsetMs: number;
}
export const ClockTask: MessageCodec<ClockTask> = /* @__PURE__ */ new MessageCodec("processes:1 [TargetProcess], offsetMs:2 int", () => ({ TargetProcess }));

export interface TargetProcess {
  pid: number;
  startTicks: string;
}
export const TargetProcess: MessageCodec<TargetProcess> = /* @__PURE__ */ new MessageCodec("pid:1 int, startTicks:2 string");

export interface AgentReport {
  id: string;
  struck: number;
  text: string;
  problem: string;
  ended: boolean;
}
export const AgentReport: MessageCodec<AgentReport> = /* @__PURE__ */ new MessageCodec("id:1 string, struck:2 int, text:3 string, problem:4 string, ended:5 bool");
