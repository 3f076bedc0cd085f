import type { TlsOptions } from "@flotilla/rpc";
import { callOnce, Http2Connection } from "@flotilla/rpc/transport";

/** A client for one etcd member, on a dedicated connection. It never retries or fails over, so every call has exactly one outcome. */
export class MemberClient {
  readonly url: string;
  private open: Http2Connection | undefined;
  private readonly tls: TlsOptions | undefined;

  /** @param url "https://host:port", "http://host:port" or "unix:///path" */
  constructor(url: string, tls?: TlsOptions) {
    this.url = url;
    this.tls = tls;
  }

  /** @param path such as "/etcdserverpb.KV/Range" @throws RpcError */
  async call(path: string, request: Uint8Array): Promise<Buffer> {
    return callOnce(this.connection, path, request);
  }

  /** The open connection. A new one is made if there is none. */
  get connection(): Http2Connection {
    if (!this.open?.usable) this.open = new Http2Connection(this.url, this.tls, { ended() {} });
    return this.open;
  }

  close(): void {
    this.open?.close();
  }
}
