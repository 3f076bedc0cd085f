import {
  type ClientHttp2Session,
  connect,
  constants,
  createSecureServer,
  type Http2SecureServer,
  type Http2Session,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";

const WATCH = "/etcdserverpb.Watch/Watch";

/**
 * The proxy's own connections to etcd come from these ports, so that they aren't redirected. Linux
 * picks ephemeral ports below them.
 */
export const SOURCE_PORTS = { first: 61_000, last: 65_535 } as const;
let connections = process.pid; // an earlier process's ports may still be in use

const nextSourcePort = (): number =>
  SOURCE_PORTS.first + (connections++ % (SOURCE_PORTS.last - SOURCE_PORTS.first + 1));

interface Identity {
  ca: string | Buffer;
  cert: string | Buffer;
  key: string | Buffer;
}

/**
 * A proxy between an API server and an etcd member that drops watch responses. All other requests
 * and responses pass through unchanged.
 */
export class EtcdProxy {
  readonly server: Http2SecureServer;
  /** Number of stalled watches. */
  held = 0;
  private readonly member: string;
  private readonly client: Identity;
  private readonly sessions = new Set<Http2Session>();

  /**
   * @param member its address and port
   * @param server the member's identity, presented to the API server
   * @param client the API server's identity, presented to the member
   */
  constructor(member: string, server: Identity, client: Identity) {
    this.member = member;
    this.client = client;
    this.server = createSecureServer({ ...server, requestCert: true });
    this.server.on("session", (session) => {
      const options = { ...this.client, localPort: nextSourcePort() };
      const upstream = connect(`https://${this.member}`, options);
      this.join(session, upstream);
      this.join(upstream, session);
      session.on("stream", (stream, headers) => this.forward(stream, headers, upstream));
    });
  }

  /**
   * Closes all connections. The API server reconnects and resumes its watches where they stalled.
   */
  close(): void {
    this.server.close();
    for (const session of this.sessions) session.destroy();
  }

  /** Closes `other` when `session` closes. */
  private join(session: Http2Session, other: Http2Session): void {
    this.sessions.add(session);
    session.on("error", () => {}); // `close` follows
    session.once("close", () => {
      this.sessions.delete(session);
      other.destroy();
    });
  }

  private forward(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    upstream: ClientHttp2Session,
  ): void {
    stream.on("error", () => {});
    if (upstream.destroyed) return stream.close(constants.NGHTTP2_REFUSED_STREAM);
    const request = upstream.request(headers);
    request.on("error", () => {});
    request.once("close", () => {
      if (request.rstCode !== constants.NGHTTP2_NO_ERROR) stream.close(request.rstCode);
    });
    stream.once("close", () => request.close(constants.NGHTTP2_CANCEL));
    stream.pipe(request);
    let trailers: IncomingHttpHeaders = {};
    request.once("trailers", (received) => (trailers = received));
    request.once("response", (received, flags) => {
      if (stream.destroyed) return;
      if (flags & constants.NGHTTP2_FLAG_END_STREAM) {
        return stream.respond(received, { endStream: true });
      }
      stream.respond(received, { waitForTrailers: true });
      stream.once("wantTrailers", () => stream.sendTrailers(trailers));
      if (headers[":path"] !== WATCH) return void request.pipe(stream);
      this.held += 1;
      request.resume().once("end", () => stream.end());
    });
  }
}
