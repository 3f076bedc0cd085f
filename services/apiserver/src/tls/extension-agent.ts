import { X509Certificate } from "node:crypto";
import { Agent, type AgentOptions, type RequestOptions } from "node:https";
import { checkServerIdentity, type TLSSocket } from "node:tls";
import { type Clock, toGoMessage } from "@flotilla/base";
import { isIssuedBy, parseCertificates } from "./ca-bundle.ts";

const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
/** The extension's OID, 2.5.29.30, in DER. */
const NAME_CONSTRAINTS = Buffer.from("0603551d1e", "hex");

const unverified = (reason: string) =>
  new Error(`tls: failed to verify certificate: x509: ${reason}`);

/**
 * Connects to webhooks and extension servers. OpenSSL verifies their certificates, and this
 * corrects two cases in which Go's crypto/x509 decides otherwise:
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

    const message = toGoMessage(code);
    if (!isTrusted) throw message === code ? unverified(code) : new Error(message);
    if (servername && !/(^|, )DNS:/.test(peer.subjectaltname ?? "")) {
      throw unverified("certificate relies on legacy Common Name field, use SANs instead");
    }
  }

  /**
   * Returns whether a CA in the bundle has signed the certificate. A CA with name constraints
   * doesn't count, because only OpenSSL could check them.
   */
  private isSignedBy(certificate: X509Certificate, bundle: string): boolean {
    if (/sha1|md5/i.test(certificate.signatureAlgorithm ?? "")) return false;

    const nowMs = this.clock.now();
    const isUsable = ({ validFrom, validTo, keyUsage = [SERVER_AUTH] }: X509Certificate) =>
      Date.parse(validFrom) <= nowMs &&
      nowMs <= Date.parse(validTo) &&
      keyUsage.includes(SERVER_AUTH);

    const cas = parseCertificates(bundle).filter(
      (each) => each.ca && isUsable(each) && !each.raw.includes(NAME_CONSTRAINTS),
    );
    return isUsable(certificate) && isIssuedBy([certificate], cas);
  }
}
