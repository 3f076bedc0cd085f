import { type Clock, deleteOldest } from "@flotilla/base";

interface Entry {
  reply: Buffer;
  /** Offsets of the records' TTL fields in the reply. */
  ttls: readonly number[];
  sinceMs: number;
  untilMs: number;
}

/** The number of positive and negative replies in a cache. */
export interface CacheSizes {
  success: number;
  denial: number;
}

/** Returns whether a reply is negative: the name doesn't exist, or has no records of the type. */
export const isDenial = (reply: Buffer): boolean =>
  (reply.readUInt8(3) & 15) === 3 || reply.readUInt16BE(6) === 0;

/** Caches upstream replies. When it is full, the oldest entry is evicted. */
export class ReplyCache {
  private readonly entries = new Map<string, Entry>();
  private readonly clock: Clock;
  private readonly limit: number;

  constructor(clock: Clock, limit: number) {
    this.clock = clock;
    this.limit = limit;
  }

  sizes(): CacheSizes {
    const sizes = { success: 0, denial: 0 };
    for (const { reply } of this.entries.values()) sizes[isDenial(reply) ? "denial" : "success"]++;
    return sizes;
  }

  /** Returns a copy of the reply with its TTLs reduced by its age. */
  get(key: string): Buffer | undefined {
    const entry = this.entries.get(key);
    if (!entry) return undefined;
    const nowMs = this.clock.monotonic();
    if (entry.untilMs <= nowMs) {
      this.entries.delete(key);
      return undefined;
    }
    const reply = Buffer.from(entry.reply);
    const ageSeconds = Math.floor((nowMs - entry.sinceMs) / 1000);
    if (ageSeconds > 0) {
      for (const at of entry.ttls) {
        reply.writeUInt32BE(Math.max(0, reply.readUInt32BE(at) - ageSeconds), at);
      }
    }
    return reply;
  }

  put(key: string, reply: Buffer, ttlMs: number): void {
    if (ttlMs <= 0) return;
    this.entries.delete(key);
    const nowMs = this.clock.monotonic();
    this.entries.set(key, {
      reply,
      ttls: ttlOffsets(reply),
      sinceMs: nowMs,
      untilMs: nowMs + ttlMs,
    });
    if (this.entries.size > this.limit) deleteOldest(this.entries);
  }
}

const OPT = 41; // its TTL field contains flags

/** Returns the offsets of the TTL fields in a message, which must be valid. */
function ttlOffsets(message: Buffer): number[] {
  let at = 12;
  const skipName = () => {
    while (message.readUInt8(at) > 0 && message.readUInt8(at) < 0xc0) {
      at += message.readUInt8(at) + 1;
    }
    at += message.readUInt8(at) >= 0xc0 ? 2 : 1;
  };
  for (let i = message.readUInt16BE(4); i > 0; i--) {
    skipName();
    at += 4;
  }
  const offsets: number[] = [];
  // The header counts the answer, authority and additional records separately.
  const recordCount = message.readUInt16BE(6) + message.readUInt16BE(8) + message.readUInt16BE(10);
  for (let i = recordCount; i > 0; i--) {
    skipName();
    if (message.readUInt16BE(at) !== OPT) offsets.push(at + 4);
    at += 10 + message.readUInt16BE(at + 8);
  }
  return offsets;
}
