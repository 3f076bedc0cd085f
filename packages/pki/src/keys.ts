import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  X509Certificate,
} from "node:crypto";

/**
 * Creates a private key of type ECDSA P-256. That takes 0.1 ms, an RSA key of 2048 bits 100 ms, and
 * TLS handshakes are cheaper too.
 */
export function generateKey(): KeyObject {
  return generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
}

export function privateKeyPem(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }) as string;
}

export function publicKeyDer(key: KeyObject): Buffer {
  return (key.type === "public" ? key : createPublicKey(key)).export({
    type: "spki",
    format: "der",
  }) as Buffer;
}

/**
 * Creates the keys that sign and verify tokens of service accounts (sa.key and sa.pub of kubeadm).
 */
export function createServiceAccountKey(): { privatePem: string; publicPem: string } {
  const { privateKey, publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  return {
    privatePem: privateKeyPem(privateKey),
    publicPem: publicKey.export({ type: "spki", format: "pem" }) as string,
  };
}

export function loadPrivateKey(pem: string): KeyObject {
  return createPrivateKey(pem);
}

/**
 * Returns the hash by which `kubeadm join` pins a CA certificate: SHA-256 of its Subject Public Key
 * Info.
 */
export function caCertHash(certPem: string): string {
  const spki = new X509Certificate(certPem).publicKey.export({ type: "spki", format: "der" });
  return `sha256:${createHash("sha256").update(spki).digest("hex")}`;
}

export function pem(label: string, der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}

export function pemBody(text: string, label: string): Buffer {
  const match = new RegExp(
    `-----BEGIN ${label}-----([A-Za-z0-9+/=\\s]+)-----END ${label}-----`,
  ).exec(text);
  if (!match) throw new Error(`no PEM block "${label}"`);
  return Buffer.from(match[1]!, "base64");
}
