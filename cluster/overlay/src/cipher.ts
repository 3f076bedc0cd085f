import { createCipheriv, createDecipheriv, hkdfSync } from "node:crypto";
import type { Random } from "@flotilla/base";

export const KEY_BYTES = 32;
const SESSION_BYTES = 16;
const COUNTER_BYTES = 8;
const TAG_BYTES = 16;
const HEADER_BYTES = SESSION_BYTES + COUNTER_BYTES;
/** What encryption adds to each frame. */
export const CIPHER_BYTES = HEADER_BYTES + TAG_BYTES;
/** How far a datagram may be behind the newest one. Networks change the order of packets a little. */
const WINDOW = 2048;
/** How many senders are remembered. Each host begins a new session when its program starts. */
const SESSIONS_MAX = 4096;

interface Session {
  key: Buffer;
  newest: number;
  /** The counters that were seen, at their remainder by WINDOW. */
  seen: Float64Array;
}

/**
 * Encrypts frames on their way between hosts, by AES-256-GCM. All hosts share one secret, and each start of a program derives a key of its
 * own from it, so that no key is ever used twice with the same counter.
 *
 *   datagram: [session 16 bytes][counter 8 bytes][encrypted frame][tag 16 bytes]
 *
 * A datagram that is repeated is dropped. But a host that has started again doesn't know what it received before.
 */
export class FrameCipher {
  private readonly secret: Buffer;
  private readonly header: Buffer;
  private readonly key: Buffer;
  private readonly sessions = new Map<string, Session>();
  private counter = 0;

  /** @throws Error if the secret is too short */
  constructor(secret: Buffer, random: Random) {
    if (secret.length !== KEY_BYTES) throw new Error(`the key for the pod network has ${secret.length} bytes instead of ${KEY_BYTES}`);
    this.secret = secret;
    this.header = Buffer.concat([random.bytes(SESSION_BYTES), Buffer.alloc(COUNTER_BYTES)]);
    this.key = this.keyOf(this.header.subarray(0, SESSION_BYTES));
  }

  seal(frame: Uint8Array): Uint8Array[] {
    const header = Buffer.from(this.header);
    header.writeBigUInt64BE(BigInt(++this.counter), SESSION_BYTES);
    const cipher = createCipheriv("aes-256-gcm", this.key, nonceOf(header));
    return [header, cipher.update(frame), cipher.final(), cipher.getAuthTag()];
  }

  /** Returns the frame. Undefined if somebody without the secret has sent or changed the datagram, or it was here before. */
  open(datagram: Buffer): Buffer | undefined {
    if (datagram.length <= CIPHER_BYTES) return undefined;
    const name = datagram.toString("latin1", 0, SESSION_BYTES);
    const known = this.sessions.get(name);
    const key = known?.key ?? this.keyOf(datagram.subarray(0, SESSION_BYTES));
    const counter = Number(datagram.readBigUInt64BE(SESSION_BYTES));
    if (known && (counter <= known.newest - WINDOW || known.seen[counter % WINDOW] === counter)) return undefined;
    const end = datagram.length - TAG_BYTES;
    const cipher = createDecipheriv("aes-256-gcm", key, nonceOf(datagram)).setAuthTag(datagram.subarray(end));
    const frame = cipher.update(datagram.subarray(HEADER_BYTES, end));
    try {
      cipher.final();
    } catch {
      return undefined; // the tag is wrong, for which Node has no error code
    }
    // The window is only allocated for a sender that has proven to know the secret.
    const session = known ?? { key, newest: 0, seen: new Float64Array(WINDOW) };
    session.seen[counter % WINDOW] = counter;
    session.newest = Math.max(session.newest, counter);
    this.remember(name, session);
    return frame;
  }

  /** Only sessions with a datagram that was right are remembered, and the oldest one is forgotten when there are too many. */
  private remember(name: string, session: Session): void {
    if (this.sessions.has(name)) return;
    this.sessions.set(name, session);
    if (this.sessions.size > SESSIONS_MAX) this.sessions.delete(this.sessions.keys().next().value!);
  }

  private keyOf(session: Buffer): Buffer {
    return Buffer.from(hkdfSync("sha256", this.secret, session, "flotilla pod network", KEY_BYTES));
  }
}

/** The counter, after four bytes that are always 0. */
const nonceOf = (header: Buffer): Buffer => Buffer.concat([Buffer.alloc(4), header.subarray(SESSION_BYTES, HEADER_BYTES)]);
