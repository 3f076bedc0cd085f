import { type Handle, type Raw, UV_EOF } from "./raw-binding.ts";
import type { TrackedConnection } from "./types.ts";

/** Buffer size for each direction. It is small enough for thousands of idle connections. */
const BUFFER_BYTES = 16_384;
/** Maximum number of buffers that are kept for later connections. */
const POOL_LIMIT = 512;
const pool: Uint8Array[] = [];

/** A direction borrows a large buffer while its reads would fill the small one. */
const LARGE_BUFFER_BYTES = 262_144;
const MAX_LARGE_BUFFERS = 128;
const largePool: Uint8Array[] = [];
let largeBuffers = 0;

/** Returns undefined if all are in use. */
function borrowLargeBuffer(): Uint8Array | undefined {
  if (largePool.length > 0 || largeBuffers === MAX_LARGE_BUFFERS) return largePool.pop();
  largeBuffers++;
  return new Uint8Array(LARGE_BUFFER_BYTES);
}

/**
 * Relays data between two connected handles in both directions, propagating half-closes, resets and
 * backpressure. Takes ownership of both handles; the backend's is already reading. Invariants:
 * 1. A direction never reads while its buffer is still being written.
 * 2. Each handle is closed once.
 * 3. A buffer returns to the pool only when nothing reads into it or writes from it.
 */
export function relayRaw(
  raw: Raw,
  client: Handle,
  backend: Handle,
  connection: TrackedConnection,
  beforeClose: () => void,
): void {
  const pair: Pair = { raw, connection, beforeClose, directions: [], ended: 0, closed: false };
  connection.abort = () => close(pair, "reset");
  const forward = new Direction(pair, client, backend);
  pair.directions.push(forward, new Direction(pair, backend, client));
  forward.start();
}

interface Pair {
  raw: Raw;
  connection: TrackedConnection;
  beforeClose: () => void;
  directions: Direction[];
  /** Number of directions that have read EOF. */
  ended: number;
  closed: boolean;
}

class Direction {
  readonly from: Handle;
  private buffer: Uint8Array | undefined;
  private largeBuffer: Uint8Array | undefined;
  private readonly pair: Pair;
  private readonly to: Handle;
  private writing = false;
  private writes = 0;
  /** True while a shutdown of `to` is waiting until the last bytes are sent. */
  shuttingDown = false;
  private request: object | undefined;

  constructor(pair: Pair, from: Handle, to: Handle) {
    this.pair = pair;
    this.from = from;
    this.to = to;
    const buffer = pool.pop() ?? new Uint8Array(BUFFER_BYTES);
    this.buffer = buffer;
    from.useUserBuffer(buffer);
    from.onread = () => {
      const before = this.largeBuffer;
      this.read();
      return this.largeBuffer === before ? undefined : (this.largeBuffer ?? this.buffer);
    };
  }

  start(): void {
    if (!this.pair.closed && this.from.readStart() !== 0) close(this.pair, "reset");
  }

  private read(): void {
    const { pair } = this;
    if (pair.closed) return;
    const count = pair.raw.lastRead();
    if (count === 0) return; // EAGAIN: there is no data yet
    if (count < 0) {
      if (count === UV_EOF) {
        this.end();
      } else {
        close(pair, "reset");
      }
      return;
    }
    // If the previous write completed synchronously, its request was never used by libuv and can be
    // reused.
    const request = (this.request ??= pair.raw.writeRequest((status) => this.written(status)));
    const data = (this.largeBuffer ?? this.buffer!).subarray(0, count);
    // Nagle's algorithm delays small packets until the previous ones are acknowledged. The first
    // packet is never delayed, so short connections can skip this system call.
    if (++this.writes === 2) this.to.setNoDelay(true);
    if (this.to.writeBuffer(request, data) !== 0) {
      close(pair, "reset");
    } else if (pair.raw.lastWriteWasAsync()) {
      this.request = undefined;
      this.writing = true;
      this.from.readStop();
    } else if (count >= BUFFER_BYTES) {
      this.largeBuffer ??= borrowLargeBuffer();
    } else {
      this.returnLargeBuffer();
    }
  }

  private returnLargeBuffer(): void {
    if (this.largeBuffer) largePool.push(this.largeBuffer);
    this.largeBuffer = undefined;
  }

  private written(status: number): void {
    this.writing = false;
    if (this.pair.closed) {
      this.release();
    } else if (status !== 0) {
      close(this.pair, "reset");
    } else {
      this.start();
    }
  }

  /** Propagates EOF to the receiver (half-close). The other direction continues. */
  private end(): void {
    const { pair } = this;
    // close() flushes the kernel's buffers and sends a FIN, which often saves both shutdown()
    // calls.
    if (++pair.ended === 2) return close(pair, "graceful");
    this.shuttingDown = true;
    const request = pair.raw.shutdownRequest(() => {
      this.shuttingDown = false;
    });
    if (this.to.shutdown(request) !== 0) {
      close(pair, "reset");
    } else {
      this.release();
    }
  }

  release(): void {
    if (this.writing || !this.buffer) return;
    if (pool.length < POOL_LIMIT) pool.push(this.buffer);
    this.buffer = undefined;
    this.returnLargeBuffer();
  }
}

function close(pair: Pair, how: "reset" | "graceful"): void {
  if (pair.closed) return;
  pair.closed = true;
  pair.beforeClose();
  pair.connection.onClosed();
  const [forward, reverse] = pair.directions as [Direction, Direction];
  const reset = how === "reset";
  finish(forward, reverse, reset);
  finish(reverse, forward, reset);
}

/**
 * Closes the source handle of one direction. A handle with a pending shutdown can't be reset, and a
 * failed reset would prevent it from ever closing.
 */
function finish(direction: Direction, opposite: Direction, reset: boolean): void {
  direction.from.onread = ignore;
  if (reset && !opposite.shuttingDown) {
    direction.from.reset();
  } else {
    direction.from.close();
  }
  direction.release();
}

/** Does nothing. Node requires `onread` to be a function. */
function ignore(): undefined {}
