// Written by tools/gen-rpc.mjs from proto/flotilla/control/v1/faults.proto. DO NOT EDIT.
import { unary } from "../../../../method.ts";
import { MessageCodec } from "../../../../protobuf/message.ts";

export const LinkFault_Direction = { BOTH: 0, OUT: 1, IN: 2 } as const;
export type LinkFault_Direction = (typeof LinkFault_Direction)[keyof typeof LinkFault_Direction];

export interface DiskFaults {
  syncDelayMs: number;
  syncFailurePermille: number;
  full: boolean;
  fullAfterBytes: number;
}
export const DiskFaults: MessageCodec<DiskFaults> = /* @__PURE__ */ new MessageCodec("syncDelayMs:1 int, syncFailurePermille:2 int, full:3 bool, fullAfterBytes:4 int");

export interface LinkFault {
  peer: string;
  direction: LinkFault_Direction;
  cut: boolean;
  dropPermille: number;
  duplicatePermille: number;
  delayPermille: number;
  delayMs: number;
}
export const LinkFault: MessageCodec<LinkFault> = /* @__PURE__ */ new MessageCodec("peer:1 string, direction:2 int, cut:3 bool, dropPermille:4 int, duplicatePermille:5 int, delayPermille:6 int, delayMs:7 int");

export interface NetworkFaults {
  links: LinkFault[];
}
export const NetworkFaults: MessageCodec<NetworkFaults> = /* @__PURE__ */ new MessageCodec("links:1 [LinkFault]", () => ({ LinkFault }));

export interface ClockFaults {
  offsetMs: number;
  driftPpm: number;
}
export const ClockFaults: MessageCodec<ClockFaults> = /* @__PURE__ */ new MessageCodec("offsetMs:1 int, driftPpm:2 int");

export interface FaultSet {
  disk: DiskFaults | undefined;
  network: NetworkFaults | undefined;
  clock: ClockFaults | undefined;
}
export const FaultSet: MessageCodec<FaultSet> = /* @__PURE__ */ new MessageCodec("disk:1 DiskFaults, network:2 NetworkFaults, clock:3 ClockFaults", () => ({ DiskFaults, NetworkFaults, ClockFaults }));

export interface GetFaultsRequest {}
export const GetFaultsRequest: MessageCodec<GetFaultsRequest> = /* @__PURE__ */ new MessageCodec("");

export interface SetFaultsRequest {
  faults: FaultSet | undefined;
}
export const SetFaultsRequest: MessageCodec<SetFaultsRequest> = /* @__PURE__ */ new MessageCodec("faults:1 FaultSet", () => ({ FaultSet }));

export interface ClearFaultsRequest {}
export const ClearFaultsRequest: MessageCodec<ClearFaultsRequest> = /* @__PURE__ */ new MessageCodec("");

export interface FaultsReply {
  faults: FaultSet | undefined;
  struck: { [key: string]: number };
}
export const FaultsReply: MessageCodec<FaultsReply> = /* @__PURE__ */ new MessageCodec("faults:1 FaultSet, struck:2 {int}", () => ({ FaultSet }));

export const FaultsService = {
  getFaults: /* @__PURE__ */ unary("/flotilla.control.v1.Faults/GetFaults", GetFaultsRequest, FaultsReply),
  setFaults: /* @__PURE__ */ unary("/flotilla.control.v1.Faults/SetFaults", SetFaultsRequest, FaultsReply),
  clearFaults: /* @__PURE__ */ unary("/flotilla.control.v1.Faults/ClearFaults", ClearFaultsRequest, FaultsReply),
};
