import { X509Certificate } from "node:crypto";
import type { DetailedPeerCertificate, SecureContextOptions, TLSSocket } from "node:tls";

const BLOCK = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/**
 * How many parsed bundles are kept. Each new connection needs them, and they change only if
 * certificates are renewed.
 */
const MAX_PARSED = 16;
const parsed = new Map<string, X509Certificate[]>();

/**
 * Returns the certificates of a PEM bundle.
 * @throws Error if one of them can't be read
 */
export function parseCertificates(bundle: string): X509Certificate[] {
  let found = parsed.get(bundle);
  if (!found) {
    found = (bundle.match(BLOCK) ?? []).map((pem) => new X509Certificate(pem));
    if (parsed.size >= MAX_PARSED) parsed.clear();
    parsed.set(bundle, found);
  }
  return found;
}

/**
 * Returns whether one of the CAs issued the client's certificate, directly or through the
 * intermediate ones in `chain`. TLS has already verified the certificate (dates, purposes,
 * constraints), but against several sets of CAs together.
 */
export function isIssuedBy(
  chain: readonly X509Certificate[],
  cas: readonly X509Certificate[],
): boolean {
  for (const [index, certificate] of chain.entries()) {
    const { fingerprint256 } = certificate;
    if (cas.some((one) => one.fingerprint256 === fingerprint256 || signed(one, certificate))) {
      return true;
    }
    const next = chain[index + 1];
    if (!next || !signed(next, certificate)) return false;
  }
  return false;
}

const signed = (issuer: X509Certificate, certificate: X509Certificate): boolean =>
  certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);

/**
 * Returns the client's certificate and its issuers, as far as the client or this server's own
 * bundle contains them.
 */
export function getChain(socket: Pick<TLSSocket, "getPeerCertificate">): X509Certificate[] {
  const chain: X509Certificate[] = [];
  const seen = new Set<string>();
  let at: DetailedPeerCertificate | undefined = socket.getPeerCertificate(true);
  while (at?.raw && !seen.has(at.fingerprint256)) {
    seen.add(at.fingerprint256);
    chain.push(new X509Certificate(at.raw));
    at = at.issuerCertificate as DetailedPeerCertificate | undefined;
  }
  return chain;
}

/**
 * Returns the TLS options with which a client trusts the caBundle (base64) of a webhook or
 * APIService, or the system's CAs without one. Go trusts every certificate in a bundle, also an
 * intermediate CA or the server's own. By default OpenSSL only trusts self-signed ones.
 */
export function trustOptions(
  caBundle: string | undefined,
): Pick<SecureContextOptions, "ca" | "allowPartialTrustChain"> {
  return caBundle
    ? { ca: Buffer.from(caBundle, "base64").toString(), allowPartialTrustChain: true }
    : {};
}
