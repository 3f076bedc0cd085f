import { createCipheriv, createDecipheriv } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isNotFound, type OwnerReference, type Secret, Secrets } from "@flotilla/api";
import type { Clock, Random } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { createBootstrapToken } from "@flotilla/pki";
import { replaceFile } from "@flotilla/process";
import { PKI, SHARED_FILES } from "./certificates.ts";
import { CERTS_PERMISSIONS, putAll } from "./cluster-objects.ts";
import type { CommandDeps } from "./dependencies.ts";
import { tokenSecret } from "./tokens.ts";

const NAMESPACE = "kube-system";
const NAME = "kubeadm-certs";
const TTL_MS = 2 * 3_600_000;
const KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export const createCertificateKey = (random: Random): string =>
  Buffer.from(random.bytes(KEY_BYTES)).toString("hex");

/** Encrypts as kubeadm does, with AES-GCM: nonce, ciphertext, tag. */
export function encrypt(data: Uint8Array, key: Buffer, random: Random): Buffer {
  const nonce = Buffer.from(random.bytes(NONCE_BYTES));
  const cipher = createCipheriv("aes-256-gcm", key, nonce);
  return Buffer.concat([nonce, cipher.update(data), cipher.final(), cipher.getAuthTag()]);
}

/**
 * Decrypts data with AES-256-GCM.
 * @throws Error if the key is wrong or the data was tampered with
 */
export function decrypt(data: Buffer, key: Buffer): Buffer {
  const end = data.length - TAG_BYTES;
  const cipher = createDecipheriv("aes-256-gcm", key, data.subarray(0, NONCE_BYTES)).setAuthTag(
    data.subarray(end),
  );
  return Buffer.concat([cipher.update(data.subarray(NONCE_BYTES, end)), cipher.final()]);
}

const toSecretKey = (file: string): string => file.replaceAll("/", "-");

/**
 * Uploads the shared control plane certificates, encrypted. They are deleted after two hours, along
 * with their owner token.
 */
export async function uploadCertificates(
  { clock, random, terminal }: CommandDeps,
  client: ApiClient,
  certificateKey: string,
): Promise<void> {
  terminal.print(
    `[upload-certs] Storing the certificates in Secret ${JSON.stringify(NAME)} in the ${JSON.stringify(NAMESPACE)} Namespace`,
  );
  terminal.print(`[upload-certs] Using certificate key:\n${certificateKey}`);
  const key = Buffer.from(certificateKey, "hex");
  const encrypted = SHARED_FILES.map((file) => [
    toSecretKey(file),
    encrypt(readFileSync(join(PKI, file)), key, random).toString("base64"),
  ]);
  const ownerReferences = [ownerRefTo(await createOwner(client, clock, random))];
  const metadata = { name: NAME, namespace: NAMESPACE, ownerReferences };
  await putAll(client, clock, [
    { apiVersion: "v1", kind: "Secret", metadata, data: Object.fromEntries(encrypted) } as object,
    ...CERTS_PERMISSIONS,
  ]);
}

const ownerRefTo = ({ metadata }: Secret): OwnerReference => ({
  apiVersion: "v1",
  kind: "Secret",
  name: metadata.name!,
  uid: metadata.uid!,
  controller: true,
  blockOwnerDeletion: true,
});

/**
 * Creates a token without usages. When it expires, the control plane deletes it and
 * garbage-collects the Secret that it owns.
 */
function createOwner(client: ApiClient, clock: Clock, random: Random): Promise<Secret> {
  const description = "Proxy for managing TTL for the kubeadm-certs secret";
  return client.create(
    Secrets,
    tokenSecret(
      { token: createBootstrapToken(random), ttlMs: TTL_MS, description, usages: [], groups: [] },
      clock.now(),
    ),
  );
}

/**
 * Downloads the shared control plane certificates to this host.
 * @throws Error if they have expired or the key is wrong
 */
export async function downloadCertificates(
  { terminal, program }: CommandDeps,
  client: ApiClient,
  certificateKey: string,
): Promise<void> {
  terminal.print(
    `[download-certs] Downloading the certificates in Secret ${JSON.stringify(NAME)} in the ${JSON.stringify(NAMESPACE)} Namespace`,
  );

  const { data = {} } = await client.get(Secrets, NAME, { namespace: NAMESPACE }).catch((error) => {
    if (!isNotFound(error)) throw error;
    throw new Error(
      `error downloading the secret: Secret ${JSON.stringify(NAME)} was not found in the ${JSON.stringify(NAMESPACE)} Namespace. This Secret might have expired. Please, run '${program} init phase upload-certs --upload-certs' on a control plane to generate a new one`,
      { cause: error },
    );
  });

  const key = Buffer.from(certificateKey, "hex");
  const files = SHARED_FILES.map((file) => {
    const text = data[toSecretKey(file)];
    if (!text) {
      throw new Error(
        `the Secret does not include the required certificate or key - name: ${file}, path: ${join(PKI, file)}`,
      );
    }
    try {
      return { path: join(PKI, file), content: decrypt(Buffer.from(text, "base64"), key) };
    } catch (error) {
      throw new Error(
        "error decoding secret data with provided key: cipher: message authentication failed",
        { cause: error },
      );
    }
  });

  terminal.print(`[download-certs] Saving the certificates to the folder: ${JSON.stringify(PKI)}`);
  for (const { path, content } of files) {
    mkdirSync(dirname(path), { recursive: true });
    replaceFile(path, content, path.endsWith(".key") ? 0o600 : 0o644);
  }
}

/** Returns the first shared file that the user hasn't copied to this host, if any. */
export const missingCertificate = (): string | undefined =>
  SHARED_FILES.map((file) => join(PKI, file)).find((path) => !existsSync(path));
