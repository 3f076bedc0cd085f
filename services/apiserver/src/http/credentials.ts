import type { IncomingMessage } from "node:http";
import type { TLSSocket } from "node:tls";
import { isNonEmpty } from "@flotilla/base";
import {
  headerValues,
  pairs,
  proxiedUser,
  type RawHeaders,
  type RequestHeaderConfig,
  unescapeKey,
} from "../authn/request-header.ts";
import type { Credentials } from "../request/call.ts";
import { getChain, isIssuedBy, parseCertificates } from "../tls/ca-bundle.ts";
import type { CertificateTexts } from "../tls/certificates.ts";

/** The identity in the certificate of a connection. */
export type CertificateCredentials = Pick<Credentials, "certificate" | "badCertificate"> & {
  /**
   * The front proxy to which the certificate belongs, if any. It may send requests for other users.
   */
  proxy?: { commonName: string; notAfterMs?: number | undefined; config: RequestHeaderConfig };
};

const KEY = Symbol("credentials");
/** The CAs against which those credentials were verified. */
const TRUSTED = Symbol("trusted");
type Holder = { [KEY]?: CertificateCredentials; [TRUSTED]?: CertificateTexts };

/**
 * Returns the identity in the connection's certificate. It is read once per connection and then
 * cached on the socket. This works for HTTP/2 too: there, `socket` is a proxy by Node, but it
 * passes this property on to the real socket.
 */
export function getCertificateCredentials(socket: TLSSocket): CertificateCredentials {
  const holder = socket as Holder;
  holder[KEY] ??= readCertificate(socket);
  return holder[KEY];
}

/**
 * Records whether the CA for users or the CA for front proxies signed a connection's certificate.
 * TLS accepts both, and only looks during the handshake. Upstream verifies each request, so this
 * must be called again after the CAs have changed. Otherwise, another call does nothing.
 * @param config undefined on a port that accepts no front proxies
 */
export function identify(
  socket: TLSSocket,
  trusted: CertificateTexts,
  config?: RequestHeaderConfig,
): void {
  const holder = socket as Holder;
  if (holder[TRUSTED] === trusted || !socket.authorized || socket.destroyed) return;
  holder[TRUSTED] = trusted;

  const chain = getChain(socket);
  const isSignedBy = (bundle: string | undefined) =>
    bundle !== undefined && isIssuedBy(chain, parseCertificates(bundle));
  const peer = readCertificate(socket);
  const { commonName, notAfterMs } = peer.certificate ?? {};
  holder[KEY] = {
    ...(chain.length === 0 || isSignedBy(trusted.ca) ? peer : { badCertificate: true }),
    ...(config && commonName !== undefined && isSignedBy(trusted.frontProxyCa)
      ? { proxy: { commonName, notAfterMs, config } }
      : {}),
  };
}

function readCertificate(socket: TLSSocket): CertificateCredentials {
  const peer = socket.getPeerCertificate?.();
  if (!peer || Object.keys(peer).length === 0) return {};
  if (!socket.authorized) return { badCertificate: true };
  const credentials = parseSubject(peer.subject as Subject, peer.fingerprint256);
  const notAfterMs = Date.parse(peer.valid_to);
  if (credentials.certificate && !Number.isNaN(notAfterMs)) {
    credentials.certificate.notAfterMs = notAfterMs;
  }
  return credentials;
}

type Subject = Record<string, string | string[] | undefined>;

/** The attribute of a certificate's subject with the user's UID. */
const UID = "1.3.6.1.4.1.57683.2";

/**
 * Returns the certificate's CN as the user, and each O as a group.
 * @param fingerprint the certificate's SHA-256, with a colon between the bytes
 */
export function parseSubject(subject: Subject, fingerprint: string): CertificateCredentials {
  const [commonName = ""] = [subject["CN"] ?? []].flat();
  const uids = [subject[UID] ?? []].flat();
  if (commonName === "" || uids.length > 1 || uids[0] === "") return { badCertificate: true };
  return {
    certificate: {
      commonName,
      organizations: [subject["O"] ?? []].flat(),
      ...(uids[0] ? { uid: uids[0] } : {}),
      fingerprint: fingerprint.replaceAll(":", "").toLowerCase(),
    },
  };
}

export function readCredentials(
  { proxy, ...certificate }: CertificateCredentials,
  { headers, rawHeaders }: Pick<IncomingMessage, "headers" | "rawHeaders">,
): Credentials {
  const impersonate = parseImpersonation(rawHeaders);
  const user = proxy && proxiedUser(proxy.config, rawHeaders);
  return {
    ...certificate,
    ...protocolToken(headers),
    ...parseBearerToken(headers.authorization),
    ...(proxy && user
      ? { frontProxy: { commonName: proxy.commonName, notAfterMs: proxy.notAfterMs, user } }
      : {}),
    ...(impersonate ? { impersonate } : {}),
  };
}

/** Returns the bearer token of an Authorization header, or an empty object if there is none. */
export function parseBearerToken(
  authorization: string | undefined,
): Pick<Credentials, "bearerToken"> {
  const [, token] = /^Bearer\s+(\S+)\s*$/i.exec(authorization ?? "") ?? [];
  return token ? { bearerToken: token } : {};
}

const TOKEN_PROTOCOL = "base64url.bearer.authorization.k8s.io.";

/**
 * Returns the bearer token that a WebSocket client sends as a subprotocol, since browsers can't
 * send an Authorization header. The subprotocol is stripped from the headers, so that the token
 * doesn't leak. The client must offer another one for the response.
 */
function protocolToken(headers: IncomingMessage["headers"]): Pick<Credentials, "bearerToken"> {
  if (headers.upgrade?.toLowerCase() !== "websocket") return {};
  const offered = (headers["sec-websocket-protocol"] ?? "").split(",").map((name) => name.trim());
  const tokens = offered.filter((name) => name.startsWith(TOKEN_PROTOCOL));
  const others = offered.filter((name) => !name.startsWith(TOKEN_PROTOCOL));
  if (!isNonEmpty(tokens)) return {};
  headers["sec-websocket-protocol"] = others.join(", ");
  // An empty token is rejected later.
  if (tokens.length > 1 || others.length === 0) return { bearerToken: "" };
  return {
    bearerToken: Buffer.from(tokens[0].slice(TOKEN_PROTOCOL.length), "base64url").toString(),
  };
}

const EXTRA = "impersonate-extra-";

function parseImpersonation(headers: RawHeaders): Credentials["impersonate"] {
  if (!headers.some((name, at) => at % 2 === 0 && /^impersonate-/i.test(name))) return undefined;
  const extra = new Map<string, string[]>();
  for (const [name, value] of pairs(headers)) {
    if (!name.startsWith(EXTRA)) continue;
    const key = unescapeKey(name.slice(EXTRA.length));
    extra.set(key, [...(extra.get(key) ?? []), value]);
  }
  const [user = ""] = headerValues(headers, "impersonate-user");
  const [uid] = headerValues(headers, "impersonate-uid");
  return {
    user,
    groups: headerValues(headers, "impersonate-group"),
    extra: Object.fromEntries(extra),
    ...(uid === undefined ? {} : { uid }),
  };
}
