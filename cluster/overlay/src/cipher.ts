import { createCipheriv, createDecipheriv, hkdfSync } from "node:crypto";
import type { Random } from "@flotilla/base";
import { deleteOldest } from "@flotilla/base";

export const KEY_BYTES = 32;
const SESSION_BYTES = 16;
const COUNTER_BYTES = 8;
const TAG_BYTES = 16;
const HEADER_BYTES = SESSION_BYTES + COUNTER_BYTES;
/** Per-frame overhead of encryption. */
export const CIPHER_BYTES = HEADER_BYTES + TAG_BYTES;
/** Size of the replay window: how far a reordered datagram may lag behind the newest one. */
const WINDOW = 2048;
/** Maximum number of sessions to track. Each host starts a new session when its process starts. */
const MAX_SESSIONS = 4096;

interface Session {
  key: Buffer;
  newest: number;
  /** The counters seen so far, indexed modulo WINDOW. */
  replayWindow: Float64Array;
}

/**
 * Encrypts frames between hosts with AES-256-GCM. All hosts share one secret, and each process
 * derives its own session key from it, so a key and nonce pair is never reused.
 *
 *   datagram: [session 16 bytes][counter 8 bytes][encrypted frame][tag 16 bytes]
 *
 * Replayed datagrams are dropped, but the replay window doesn't survive a restart.
 */
export class FrameCipher {
  private readonly secret: Buffer;
  private readonly header: Buffer;
  private readonly key: Buffer;
  private readonly sessions = new Map<string, Session>();
  private counter = 0;

  /**
   * Starts a session with a random ID, and derives its key from the shared secret.
   * @throws Error if the secret isn't KEY_BYTES long
   */
  constructor(secret: Buffer, random: Random) {
    if (secret.length !== KEY_BYTES) {
      throw new Error(
        `the key for the pod network has ${secret.length} bytes instead of ${KEY_BYTES}`,
      );
    }
    this.secret = secret;
    this.header = Buffer.concat([random.bytes(SESSION_BYTES), Buffer.alloc(COUNTER_BYTES)]);
    this.key = this.deriveKey(this.header.subarray(0, SESSION_BYTES));
  }

  seal(frame: Uint8Array): Uint8Array[] {
    const header = Buffer.from(this.header);
    header.writeBigUInt64BE(BigInt(++this.counter), SESSION_BYTES);
    const cipher = createCipheriv("aes-256-gcm", this.key, buildNonce(header));
    return [header, cipher.update(frame), cipher.final(), cipher.getAuthTag()];
  }

  /** Decrypts a datagram. Returns undefined if authentication fails or it is a replay. */
  open(datagram: Buffer): Buffer | undefined {
    if (datagram.length <= CIPHER_BYTES) return undefined;

    const name = datagram.toString("latin1", 0, SESSION_BYTES);
    const known = this.sessions.get(name);
    const key = known?.key ?? this.deriveKey(datagram.subarray(0, SESSION_BYTES));
    const counter = Number(datagram.readBigUInt64BE(SESSION_BYTES));
    if (
      known &&
      (counter <= known.newest - WINDOW || known.replayWindow[counter % WINDOW] === counter)
    ) {
      return undefined;
    }

    const end = datagram.length - TAG_BYTES;
    const cipher = createDecipheriv("aes-256-gcm", key, buildNonce(datagram)).setAuthTag(
      datagram.subarray(end),
    );
    const frame = cipher.update(datagram.subarray(HEADER_BYTES, end));
    try {
      cipher.final();
    } catch {
      return undefined; // the tag is wrong, for which Node has no error code
    }

    // The window is only allocated for an authenticated sender.
    const session = known ?? { key, newest: 0, replayWindow: new Float64Array(WINDOW) };
    session.replayWindow[counter % WINDOW] = counter;
    session.newest = Math.max(session.newest, counter);
    this.remember(name, session);
    return frame;
  }

  /** Stores an authenticated session, and evicts the oldest one when there are too many. */
  private remember(name: string, session: Session): void {
    if (this.sessions.has(name)) return;
    this.sessions.set(name, session);
    if (this.sessions.size > MAX_SESSIONS) deleteOldest(this.sessions);
  }

  private deriveKey(session: Buffer): Buffer {
    return Buffer.from(hkdfSync("sha256", this.secret, session, "flotilla pod network", KEY_BYTES));
  }
}

/** Returns a datagram's nonce, which is four zero bytes followed by its counter. */
const buildNonce = (header: Buffer): Buffer =>
  Buffer.concat([Buffer.alloc(4), header.subarray(SESSION_BYTES, HEADER_BYTES)]);
