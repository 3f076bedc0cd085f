/** Converts between a member's faults and the messages of flotilla.control.v1.Faults. */
import { WireError } from "@flotilla/base/protobuf/reader.ts";
import { decode, encode } from "@flotilla/rpc";
import * as pb from "@flotilla/rpc/control/faults";
import type { ClockFaults, Direction, DiskFaults, FaultSet, LinkFault } from "./state.ts";

const DIRECTIONS = ["both", "out", "in"] as const satisfies readonly Direction[];
const { BOTH, OUT, IN } = pb.LinkFault_Direction;

export function toMessage({ disk, network, clock }: Partial<FaultSet>): pb.FaultSet {
  return {
    disk: disk && {
      syncDelayMs: disk.syncDelayMs,
      syncFailurePermille: disk.syncFailurePermille,
      full: disk.full,
      fullAfterBytes: disk.fullAfterBytes,
    },
    network: network && { links: network.map(linkToMessage) },
    clock: clock && { offsetMs: clock.offsetMs, driftPpm: clock.driftPpm },
  };
}

const linkToMessage = (link: LinkFault): pb.LinkFault => ({
  peer: link.peer,
  direction: { both: BOTH, out: OUT, in: IN }[link.direction],
  cut: link.cut,
  dropPermille: link.dropPermille,
  duplicatePermille: link.duplicatePermille,
  delayPermille: link.delayPermille,
  delayMs: link.delayMs,
});

export const encodeSetRequest = (faults: Partial<FaultSet>): Buffer =>
  encode(pb.SetFaultsRequest, { faults: toMessage(faults) });

/**
 * Decodes a SetFaults request. The result has only the fields that the request sets.
 * @throws WireError if a value is out of range
 */
export function decodeSetRequest(bytes: Buffer): Partial<FaultSet> {
  const { disk, network, clock } = decode(pb.SetFaultsRequest, bytes).faults ?? {};
  return {
    ...(disk && { disk: decodeDiskFaults(disk) }),
    ...(network && { network: network.links.map(decodeLinkFault) }),
    ...(clock && { clock: decodeClockFaults(clock) }),
  };
}

const decodeDiskFaults = (disk: pb.DiskFaults): DiskFaults => ({
  syncDelayMs: nonNegative(disk.syncDelayMs, "sync_delay_ms"),
  syncFailurePermille: permille(disk.syncFailurePermille, "sync_failure_permille"),
  full: disk.full,
  fullAfterBytes: nonNegative(disk.fullAfterBytes, "full_after_bytes"),
});

function decodeLinkFault(link: pb.LinkFault): LinkFault {
  const direction = DIRECTIONS[link.direction];
  if (!direction) throw new WireError(`direction: ${link.direction} is not BOTH, OUT or IN`);
  return {
    peer: link.peer,
    direction,
    cut: link.cut,
    dropPermille: permille(link.dropPermille, "drop_permille"),
    duplicatePermille: permille(link.duplicatePermille, "duplicate_permille"),
    delayPermille: permille(link.delayPermille, "delay_permille"),
    delayMs: nonNegative(link.delayMs, "delay_ms"),
  };
}

/** Validates and converts clock faults. A clock may run at half to twice its normal rate. */
function decodeClockFaults({ offsetMs, driftPpm }: pb.ClockFaults): ClockFaults {
  if (driftPpm < -500_000 || driftPpm > 1_000_000) {
    throw new WireError(`drift_ppm: must be between -500000 and 1000000, not ${driftPpm}`);
  }
  return { offsetMs, driftPpm };
}

function permille(value: number, field: string): number {
  if (value < 0 || value > 1000) {
    throw new WireError(`${field}: must be between 0 and 1000, not ${value}`);
  }
  return value;
}

function nonNegative(value: number, field: string): number {
  if (value < 0 || !Number.isSafeInteger(value)) {
    throw new WireError(`${field}: must not be negative`);
  }
  return value;
}
