/** The flag of the last frame of a stream. */
export const FIN = 0x01;
/** Most data that a stream keeps until it has a listener. */
const UNHEARD_BYTES_MAX = 64 * 1024;
/** What each kept piece counts beyond its data, so that the number of tiny ones is limited too. */
const PIECE_OVERHEAD_BYTES = 256;
/** Size of the data frames that are sent. Short frames let the other streams get their turn. */
const CHUNK_BYTES = 64 * 1024;

/** What a stream needs of the connection that it belongs to. */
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
  private unheard: Buffer[] = [];
  private unheard_bytes = 0;
  private endBuffered = false;
  private dataListener: ((data: Buffer) => void) | undefined;
  private endListener: (() => void) | undefined;
  private ended = false;

  constructor(connection: Connection, id: number, headers: ReadonlyMap<string, string>) {
    this.connection = connection;
    this.id = id;
    this.headers = headers;
  }

  /** Sends data. Returns false if the connection's buffer is full: wait until the connection has drained then. */
  write(data: Buffer): boolean {
    if (this.ended) return true;
    let free = true;
    for (let at = 0; at < data.length; at += CHUNK_BYTES) free = this.connection.data(this.id, data.subarray(at, at + CHUNK_BYTES), 0);
    return free;
  }

  /** Tells the other side that no more data will be sent on this stream. */
  end(): void {
    if (!this.ended) this.connection.data(this.id, Buffer.alloc(0), FIN);
    this.ended = true;
  }

  onData(listener: (data: Buffer) => void): void {
    this.dataListener = listener;
    for (const data of this.unheard) listener(data);
    this.unheard = [];
    this.connection.release(this);
  }

  onEnd(listener: () => void): void {
    this.endListener = listener;
    if (this.endBuffered) listener();
  }

  /** For the connection. */
  receive(data: Buffer): void {
    if (this.dataListener) return this.dataListener(data);
    // The data is copied, because a view would keep the socket's whole chunk in memory.
    const copy = Buffer.allocUnsafeSlow(data.length);
    data.copy(copy);
    this.unheard.push(copy);
    this.unheard_bytes += data.length + PIECE_OVERHEAD_BYTES;
    if (this.unheard_bytes > UNHEARD_BYTES_MAX) this.connection.hold(this);
  }

  /** For the connection. */
  receiveEnd(): void {
    if (this.endListener && !this.endBuffered) this.endListener();
    this.endBuffered = true;
  }
}
