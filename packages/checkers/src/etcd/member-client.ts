import type { TlsOptions } from "@flotilla/rpc";
import { hotPathDial } from "@flotilla/rpc";
import type { Connection } from "@flotilla/rpc/transport";
import { callOnce } from "@flotilla/rpc/transport";

/**
 * A client for one etcd member, on a dedicated connection. It never retries or fails over, so every
 * call has exactly one outcome.
 */
export class MemberClient {
  readonly url: string;
  private open: Connection | undefined;
  private readonly tls: TlsOptions | undefined;

  /** @param url "https://host:port", "http://host:port" or "unix:///path" */
  constructor(url: string, tls?: TlsOptions) {
    this.url = url;
    this.tls = tls;
  }

  /**
   * Makes one unary gRPC call to the member, and resolves to the encoded response.
   * @param path such as "/etcdserverpb.KV/Range"
   * @throws RpcError
   */
  async call(path: string, request: Uint8Array): Promise<Buffer> {
    return callOnce(this.connection, path, request);
  }

  /** The open connection. A new one is made if there is none. */
  get connection(): Connection {
    if (!this.open?.usable) this.open = hotPathDial(this.url, this.tls, { onShutdown() {} });
    return this.open;
  }

  close(): void {
    this.open?.close();
  }
}
