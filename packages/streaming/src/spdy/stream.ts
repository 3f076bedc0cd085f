/** The flag of the last frame of a stream. */
export const FIN = 0x01;
/** The maximum amount of data that a stream buffers until it has a listener. */
const MAX_BUFFERED_BYTES = 64 * 1024;
/** The accounting overhead per buffered chunk, which also bounds the number of tiny chunks. */
const CHUNK_OVERHEAD_BYTES = 256;
/** Size of the data frames that are sent. Short frames let the other streams get their turn. */
const CHUNK_BYTES = 64 * 1024;

/** The subset of the connection that a stream needs. */
interface Connection {
  /** Sends a frame. Returns false if the connection's buffer is full. */
  data(id: number, data: Buffer, flags: number): boolean;
  /** Stops reading until the holder releases the connection. */
  hold(holder: unknown): void;
  release(holder: unknown): void;
}

export class SpdyStream {
  readonly id: number;
  readonly headers: ReadonlyMap<string, string>;
  private readonly connection: Connection;
  private buffered: Buffer[] = [];
  private bufferedBytes = 0;
  private endBuffered = false;
  private dataListener: ((data: Buffer) => void) | undefined;
  private endListener: (() => void) | undefined;
  private ended = false;

  constructor(connection: Connection, id: number, headers: ReadonlyMap<string, string>) {
    this.connection = connection;
    this.id = id;
    this.headers = headers;
  }

  /**
   * Sends data. Returns false if the connection's buffer is full: wait until the connection has
   * drained then.
   */
  write(data: Buffer): boolean {
    if (this.ended) return true;
    let writable = true;
    for (let at = 0; at < data.length; at += CHUNK_BYTES) {
      writable = this.connection.data(this.id, data.subarray(at, at + CHUNK_BYTES), 0);
    }
    return writable;
  }

  /** Half-closes the stream. */
  end(): void {
    if (!this.ended) this.connection.data(this.id, Buffer.alloc(0), FIN);
    this.ended = true;
  }

  onData(listener: (data: Buffer) => void): void {
    this.dataListener = listener;
    for (const data of this.buffered) listener(data);
    this.buffered = [];
    this.connection.release(this);
  }

  onEnd(listener: () => void): void {
    this.endListener = listener;
    if (this.endBuffered) listener();
  }

  /** Handles data that the connection has received for this stream. */
  receive(data: Buffer): void {
    if (this.dataListener) return this.dataListener(data);
    // The data is copied, because a view would keep the socket's whole chunk in memory.
    const copy = Buffer.allocUnsafeSlow(data.length);
    data.copy(copy);
    this.buffered.push(copy);
    this.bufferedBytes += data.length + CHUNK_OVERHEAD_BYTES;
    if (this.bufferedBytes > MAX_BUFFERED_BYTES) this.connection.hold(this);
  }

  /** Handles the end of this stream, which the connection has received from the peer. */
  receiveEnd(): void {
    if (this.endListener && !this.endBuffered) this.endListener();
    this.endBuffered = true;
  }
}
