import type { Random } from "@flotilla/base";
import type { NetworkFault, PacketFaults } from "@flotilla/rpc/control";
import { CorrelatedRandom } from "./correlated.ts";
import { Shaper } from "./shaper.ts";

/** Without a limit for the queue, packets wait for up to this time. */
const QUEUE_MS = 250;
/** Where the packet begins in an Ethernet frame. Damage to the header before would send it somewhere else. */
const HEADER_BYTES = 14;

export interface DelayedFrame {
  at_ms: number;
  frame: Buffer;
}

export type Strike = "lost" | "delayed" | "duplicated" | "corrupted" | "reordered";

const NOTHING: PacketFaults = {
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
 * One direction of a bad link. Decides for each packet whether and when it arrives, in the order of netem: loss, duplication,
 * damage, bandwidth, delay. Unlike with netem, jitter doesn't change the order of packets; only `reorder` does.
 */
export class EmulatedLink {
  private readonly fault: NetworkFault;
  private readonly packets: PacketFaults;
  private readonly random: Random;
  private readonly shaper: Shaper | undefined;
  private readonly correlated: Record<"loss" | "duplicate" | "corrupt" | "delay" | "reorder", CorrelatedRandom>;
  /** When the last packet arrives, without those that overtake others. Later packets arrive after this time. */
  private last_ms = Number.NEGATIVE_INFINITY;
  /** Packets since the last one that overtook others. */
  private sinceReorder = 0;

  constructor(fault: NetworkFault, random: Random) {
    const packets = fault.packets ?? NOTHING;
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

  /** Returns the copies of a frame that arrive. @param struck is called for everything that happens to it */
  send(now_ms: number, frame: Buffer, struck: (strike: Strike) => void): DelayedFrame[] {
    const { correlated, packets } = this;
    if (correlated.loss.strikes(this.fault.lossPermille)) {
      struck("lost");
      return [];
    }
    const copies = [frame];
    if (correlated.duplicate.strikes(packets.duplicatePermille)) {
      struck("duplicated");
      copies.push(frame);
    }
    return copies.flatMap((copy) => {
      const damaged = correlated.corrupt.strikes(packets.corruptPermille);
      if (damaged) struck("corrupted");
      const leaves_ms = this.shaper ? this.shaper.pass(now_ms, copy.length) : now_ms;
      if (leaves_ms === undefined) {
        struck("lost");
        return [];
      }
      const at_ms = this.arrival(leaves_ms, struck);
      if (at_ms > now_ms) struck("delayed");
      return [{ at_ms, frame: damaged ? this.damage(copy) : copy }];
    });
  }

  private arrival(leaves_ms: number, struck: (strike: Strike) => void): number {
    const { reorderPermille, reorderGap } = this.packets;
    this.sinceReorder += 1;
    if (reorderPermille > 0 && this.sinceReorder >= reorderGap && this.correlated.reorder.strikes(reorderPermille)) {
      this.sinceReorder = 0;
      struck("reordered");
      return leaves_ms;
    }
    const { delayMs, jitterMs } = this.fault;
    const late_ms = jitterMs > 0 ? delayMs + (this.correlated.delay.next() * 2 - 1) * jitterMs : delayMs;
    this.last_ms = Math.max(this.last_ms, leaves_ms + Math.max(0, late_ms));
    return this.last_ms;
  }

  /** Changes one bit, which the receiver finds by the checksum. */
  private damage(frame: Buffer): Buffer {
    const copy = Buffer.from(frame);
    const at = Math.min(copy.length - 1, HEADER_BYTES + Math.floor(this.random.next() * (copy.length - HEADER_BYTES)));
    copy[at] = copy[at]! ^ (1 << Math.floor(this.random.next() * 8));
    return copy;
  }
}
