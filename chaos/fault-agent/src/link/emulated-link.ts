import type { Random } from "@flotilla/base";
import type { NetworkFault, PacketFaults } from "@flotilla/rpc/control";
import { CorrelatedRandom } from "./correlated.ts";
import { Shaper } from "./shaper.ts";

/** The default size of the queue, as the time that it takes to send the queued traffic. */
const QUEUE_MS = 250;
/**
 * The length of the Ethernet header, which is never corrupted because that would misdirect the
 * frame.
 */
const HEADER_BYTES = 14;

export interface DelayedFrame {
  atMs: number;
  frame: Buffer;
}

export type Impairment = "lost" | "delayed" | "duplicated" | "corrupted" | "reordered";

const NO_PACKET_FAULTS: PacketFaults = {
  duplicatePermille: 0,
  corruptPermille: 0,
  reorderPermille: 0,
  reorderGap: 0,
  lossCorrelationPermille: 0,
  delayCorrelationPermille: 0,
  duplicateCorrelationPermille: 0,
  corruptCorrelationPermille: 0,
  reorderCorrelationPermille: 0,
  burstBytes: 0,
  queueBytes: 0,
  peakRateBytes: 0,
  peakBurstBytes: 0,
};

/**
 * One direction of a degraded link. Decides whether and when each packet arrives, in netem's order:
 * loss, duplication, corruption, bandwidth, delay. Unlike in netem, jitter doesn't reorder packets;
 * only `reorder` does.
 */
export class EmulatedLink {
  private readonly fault: NetworkFault;
  private readonly packets: PacketFaults;
  private readonly random: Random;
  private readonly shaper: Shaper | undefined;
  private readonly correlated: Record<
    "loss" | "duplicate" | "corrupt" | "delay" | "reorder",
    CorrelatedRandom
  >;
  /** The arrival time of the last packet that wasn't reordered. Later packets arrive after it. */
  private lastMs = Number.NEGATIVE_INFINITY;
  /** Packets since the last reordered one. */
  private sinceReorder = 0;

  constructor(fault: NetworkFault, random: Random) {
    const packets = fault.packets ?? NO_PACKET_FAULTS;
    const { rateBytes } = fault;
    this.fault = fault;
    this.packets = packets;
    this.random = random;
    this.correlated = {
      loss: new CorrelatedRandom(random, packets.lossCorrelationPermille),
      duplicate: new CorrelatedRandom(random, packets.duplicateCorrelationPermille),
      corrupt: new CorrelatedRandom(random, packets.corruptCorrelationPermille),
      delay: new CorrelatedRandom(random, packets.delayCorrelationPermille),
      reorder: new CorrelatedRandom(random, packets.reorderCorrelationPermille),
    };
    const queueBytes = packets.queueBytes || Math.max(16_384, (rateBytes * QUEUE_MS) / 1000);
    this.shaper = rateBytes > 0 ? new Shaper({ ...packets, rateBytes, queueBytes }) : undefined;
  }

  /**
   * Returns the copies of a frame that arrive.
   * @param onImpairment is called for each impairment
   */
  send(
    nowMs: number,
    frame: Buffer,
    onImpairment: (impairment: Impairment) => void,
  ): DelayedFrame[] {
    const { correlated, packets } = this;
    if (correlated.loss.occurs(this.fault.lossPermille)) {
      onImpairment("lost");
      return [];
    }
    const copies = [frame];
    if (correlated.duplicate.occurs(packets.duplicatePermille)) {
      onImpairment("duplicated");
      copies.push(frame);
    }
    const frames: { atMs: number; frame: Buffer }[] = [];
    for (const copy of copies) {
      const corrupted = correlated.corrupt.occurs(packets.corruptPermille);
      if (corrupted) onImpairment("corrupted");
      const departureMs = this.shaper ? this.shaper.pass(nowMs, copy.length) : nowMs;
      if (departureMs === undefined) {
        onImpairment("lost");
        continue;
      }
      const atMs = this.arrival(departureMs, onImpairment);
      if (atMs > nowMs) onImpairment("delayed");
      frames.push({ atMs, frame: corrupted ? this.corrupt(copy) : copy });
    }
    return frames;
  }

  private arrival(departureMs: number, onImpairment: (impairment: Impairment) => void): number {
    const { reorderPermille, reorderGap } = this.packets;
    this.sinceReorder += 1;
    if (
      reorderPermille > 0 &&
      this.sinceReorder >= reorderGap &&
      this.correlated.reorder.occurs(reorderPermille)
    ) {
      this.sinceReorder = 0;
      onImpairment("reordered");
      return departureMs;
    }
    const { delayMs, jitterMs } = this.fault;
    const latencyMs =
      jitterMs > 0 ? delayMs + (this.correlated.delay.next() * 2 - 1) * jitterMs : delayMs;
    this.lastMs = Math.max(this.lastMs, departureMs + Math.max(0, latencyMs));
    return this.lastMs;
  }

  /** Flips one bit, which the receiver detects by the checksum. */
  private corrupt(frame: Buffer): Buffer {
    const copy = Buffer.from(frame);
    const at = Math.min(
      copy.length - 1,
      HEADER_BYTES + Math.floor(this.random.next() * (copy.length - HEADER_BYTES)),
    );
    copy[at] = copy.readUInt8(at) ^ (1 << Math.floor(this.random.next() * 8));
    return copy;
  }
}
