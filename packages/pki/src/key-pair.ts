import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";

/**
 * Validates a certificate and its private key, both DER. Returns the error message of Go's
 * `tls.X509KeyPair`, or undefined.
 */
export function validateKeyPair(
  certificateDer: Uint8Array,
  privateKeyDer: Uint8Array,
): string | undefined {
  const certificate = tryParse(() => new X509Certificate(certificateDer));
  const publicKey = tryParse(() => certificate?.publicKey);
  if (!certificate || !publicKey) return "x509: malformed certificate";
  const privateKey = parsePrivateKey(Buffer.from(privateKeyDer));
  if (!privateKey) return "tls: failed to parse private key";
  if (privateKey.asymmetricKeyType !== publicKey.asymmetricKeyType) {
    return "tls: private key type does not match public key type";
  }
  return certificate.checkPrivateKey(privateKey)
    ? undefined
    : "tls: private key does not match public key";
}

/** Parses a private key. Like Go, it tries each format, whatever the PEM label says. */
function parsePrivateKey(key: Buffer): KeyObject | undefined {
  const parseAs = (type: "pkcs8" | "pkcs1" | "sec1") =>
    tryParse(() => createPrivateKey({ key, format: "der", type }));
  return parseAs("pkcs8") ?? parseAs("pkcs1") ?? parseAs("sec1");
}

function tryParse<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    // OpenSSL has dozens of error codes for malformed input, and some of its errors have none.
    return undefined;
  }
}
