/**
 * libuv's TCP handles, as Node's own `net` uses them. A connection relayed with raw handles costs
 * half as much as one with net.Socket. `process.binding` is deprecated only in the documentation
 * (DEP0111). If it is missing or has changed, `raw` is null and kube-proxy uses `net`.
 */
export interface Handle {
  readonly fd: number;
  /** May return another buffer for the following reads. */
  onread: (this: Handle) => Uint8Array | undefined;
  onconnection: (status: number, client: Handle) => void;
  /** Binds the socket to an address. Port 0 lets the kernel choose a port. */
  bind(address: string, port: number): number;
  bind6(address: string, port: number, flags: number): number;
  connect(request: object, address: string, port: number): number;
  connect6(request: object, address: string, port: number): number;
  setNoDelay(on: boolean): number;
  setKeepAlive(on: boolean, delaySeconds: number): number;
  getpeername(out: { address?: string; port?: number }): number;
  readStart(): number;
  readStop(): number;
  useUserBuffer(buffer: Uint8Array): void;
  writeBuffer(request: object, data: Uint8Array): number;
  shutdown(request: object): number;
  /** Closes the connection with a RST. */
  reset(done?: () => void): number;
  close(done?: () => void): void;
}

export interface Raw {
  newSocket(): Handle;
  /**
   * Creates the request object for `connect`. `oncomplete` gets libuv's status: 0 or a negative
   * errno.
   */
  connectRequest(oncomplete: (status: number) => void): object;
  writeRequest(oncomplete: (status: number) => void): object;
  shutdownRequest(oncomplete: (status: number) => void): object;
  /** Returns the number of bytes read or a negative errno. Only valid inside `onread`. */
  lastRead(): number;
  /**
   * Returns whether the last writeBuffer could not write all bytes at once. Only valid right after
   * that call.
   */
  lastWriteWasAsync(): boolean;
}

export const UV_EOF = -4095;

interface TcpBinding {
  TCP: new (type: number) => Handle;
  TCPConnectWrap: new () => { oncomplete: unknown };
  constants: { SOCKET: number };
}

interface StreamBinding {
  WriteWrap: new () => { oncomplete: unknown };
  ShutdownWrap: new () => { oncomplete: unknown };
  streamBaseState: Int32Array;
  kReadBytesOrError: number;
  kLastWriteWasAsync: number;
}

function load(): Raw | null {
  try {
    // process.binding exists at runtime, but not in Node's types.
    const { binding } = process as unknown as { binding(name: string): unknown };
    const tcp = binding("tcp_wrap") as TcpBinding;
    const stream = binding("stream_wrap") as StreamBinding;

    const methods = [
      "bind",
      "connect",
      "readStart",
      "readStop",
      "useUserBuffer",
      "writeBuffer",
      "shutdown",
      "reset",
      "close",
    ];
    const complete =
      methods.every((name) => name in tcp.TCP.prototype) &&
      stream.kReadBytesOrError >= 0 &&
      stream.kLastWriteWasAsync >= 0;

    return complete ? wrap(tcp, stream) : null;
  } catch {
    // these Node.js internals may change in any way, so the caller falls back to `node:net`
    return null;
  }
}

function wrap(tcp: TcpBinding, stream: StreamBinding): Raw {
  const { streamBaseState: state, kReadBytesOrError, kLastWriteWasAsync } = stream;
  const request =
    (Wrap: new () => { oncomplete: unknown }) =>
    (oncomplete: (status: number) => void): object => {
      const wrap = new Wrap();
      wrap.oncomplete = oncomplete;
      return wrap;
    };
  return {
    newSocket: () => new tcp.TCP(tcp.constants.SOCKET),
    connectRequest: request(tcp.TCPConnectWrap),
    writeRequest: request(stream.WriteWrap),
    shutdownRequest: request(stream.ShutdownWrap),
    lastRead: () => state[kReadBytesOrError]!,
    lastWriteWasAsync: () => state[kLastWriteWasAsync] !== 0,
  };
}

export const raw: Raw | null = load();
