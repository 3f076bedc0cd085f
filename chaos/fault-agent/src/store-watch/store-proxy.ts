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

/** The method of etcd's API that sends changes. */
const WATCH = "/etcdserverpb.Watch/Watch";

interface Identity {
  ca: string | Buffer;
  cert: string | Buffer;
  key: string | Buffer;
}

/**
 * Stands between an API server and a member of the store. What the member answers to watches goes no further. All other requests
 * and answers pass unchanged.
 */
export class StoreProxy {
  readonly server: Http2SecureServer;
  /** Number of watches whose answers don't arrive. */
  held = 0;
  private readonly member: string;
  private readonly client: Identity;
  private readonly sessions = new Set<Http2Session>();

  /**
   * @param member its address and port
   * @param server with which the API server takes this proxy for the member
   * @param client with which the member takes this proxy for the API server
   */
  constructor(member: string, server: Identity, client: Identity) {
    this.member = member;
    this.client = client;
    this.server = createSecureServer({ ...server, requestCert: true });
    this.server.on("session", (session) => {
      const upstream = connect(`https://${this.member}`, this.client);
      this.join(session, upstream);
      this.join(upstream, session);
      session.on("stream", (stream, headers) => this.forward(stream, headers, upstream));
    });
  }

  /** Ends all connections. The API server opens them again, and continues its watches where they stood still. */
  close(): void {
    this.server.close();
    for (const session of this.sessions) session.destroy();
  }

  /** If one of the two connections ends, the other one ends, too. */
  private join(session: Http2Session, other: Http2Session): void {
    this.sessions.add(session);
    session.on("error", () => {}); // `close` follows
    session.once("close", () => {
      this.sessions.delete(session);
      other.destroy();
    });
  }

  private forward(stream: ServerHttp2Stream, headers: IncomingHttpHeaders, upstream: ClientHttp2Session): void {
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
      if (flags & constants.NGHTTP2_FLAG_END_STREAM) return stream.respond(received, { endStream: true });
      stream.respond(received, { waitForTrailers: true });
      stream.once("wantTrailers", () => stream.sendTrailers(trailers));
      if (headers[":path"] !== WATCH) return void request.pipe(stream);
      this.held += 1;
      request.resume().once("end", () => stream.end());
    });
  }
}
