import { X509Certificate } from "node:crypto";
import { Agent, type AgentOptions, type RequestOptions } from "node:https";
import { checkServerIdentity, type TLSSocket } from "node:tls";
import { type Clock, toGoMessage } from "@flotilla/base";
import { isIssuedBy, parseCertificates } from "./ca-bundle.ts";

const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
const LEGACY_NAME =
  "tls: failed to verify certificate: x509: certificate relies on legacy Common Name field, use SANs instead";

/**
 * Connects to webhooks and extension servers. OpenSSL verifies their certificates, and this corrects
 * the two cases in which Go's crypto/x509 decides otherwise:
 * - A certificate may have the same subject as its CA, as Knative's and Tekton's do. OpenSSL takes
 *   it for self-signed.
 * - A Common Name doesn't replace a Subject Alternative Name.
 */
export class ExtensionAgent extends Agent {
  private readonly clock: Clock;

  constructor(clock: Clock, options: AgentOptions) {
    // A resumed session has no certificate to verify.
    super({ ...options, keepAlive: true, maxCachedSessions: 0 });
    this.clock = clock;
  }

  override createConnection(options: RequestOptions): TLSSocket {
    const socket = super.createConnection({ ...options, rejectUnauthorized: false }) as TLSSocket;
    if (options.rejectUnauthorized === false) return socket;

    // Node.js rejects certificates at the same point, before it sends any data.
    return socket.once("secureConnect", () => {
      try {
        this.verify(socket, options);
      } catch (error) {
        socket.destroy(error as Error);
      }
    });
  }

  private verify(socket: TLSSocket, { ca = "", servername, host }: RequestOptions): void {
    const peer = socket.getPeerCertificate();
    const code = String(socket.authorizationError);
    const isTrusted =
      socket.authorized ||
      (code === "DEPTH_ZERO_SELF_SIGNED_CERT" &&
        this.isSignedBy(new X509Certificate(peer.raw), String(ca)));

    const mismatch = checkServerIdentity(servername || (host ?? ""), peer);
    if (mismatch) throw mismatch;
    if (!isTrusted) throw Object.assign(new Error(toGoMessage(code)), { code });
    if (servername && !peer.subjectaltname?.includes("DNS:")) throw new Error(LEGACY_NAME);
  }

  private isSignedBy(certificate: X509Certificate, bundle: string): boolean {
    const nowMs = this.clock.now();
    const isUsable = ({ validFrom, validTo, keyUsage = [SERVER_AUTH] }: X509Certificate) =>
      Date.parse(validFrom) <= nowMs &&
      nowMs <= Date.parse(validTo) &&
      keyUsage.includes(SERVER_AUTH);

    const cas = parseCertificates(bundle).filter((each) => each.ca && isUsable(each));
    return isUsable(certificate) && isIssuedBy([certificate], cas);
  }
}
