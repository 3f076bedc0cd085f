import { readFileSync, statSync } from "node:fs";
import { createSecureContext, type SecureContextOptions } from "node:tls";
import type { Logger } from "@flotilla/base";
import type { TlsPolicy } from "@flotilla/process/tls-policy.ts";
import type { ServerTls, TlsOptions } from "@flotilla/rpc";

export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  readonly ca: string | undefined;
  readonly clientAuth: boolean;
  readonly policy: TlsPolicy;
}

/**
 * Provides the current certificate, key and CAs. They are checked for changes on each connection,
 * so that rotated certificates take effect without a restart, as in etcd. If the new files don't
 * match yet, because a rotation is in progress, the previous ones stay in use.
 */
export class Certificates {
  private readonly files: TlsFiles;
  private readonly log: Logger;
  private stamp: string;
  private loaded: SecureContextOptions;

  /**
   * Loads the TLS files.
   * @throws Error if the files cannot be read or the key doesn't match the certificate
   */
  constructor(files: TlsFiles, log: Logger) {
    this.files = files;
    this.log = log;
    this.stamp = fingerprintFiles(files);
    this.loaded = load(files);
  }

  /** Returns the current contents of the certificate files. */
  get current(): SecureContextOptions {
    this.refresh();
    return this.loaded;
  }

  /**
   * Reads the files again if they have changed. Returns true if new contents are in use from now
   * on.
   */
  refresh(): boolean {
    const stamp = fingerprintFiles(this.files);
    if (stamp === this.stamp) return false;
    this.stamp = stamp;
    try {
      this.loaded = load(this.files);
      this.log.info("certificate reloaded", { file: this.files.cert });
      return true;
    } catch (error) {
      this.log.warn("certificate on disk cannot be used yet, keeping the one before", {
        file: this.files.cert,
        error,
      });
      return false;
    }
  }
}

/** Returns a fingerprint that changes whenever one of the files is replaced or rewritten. */
function fingerprintFiles({ cert, key, ca }: TlsFiles): string {
  return [cert, key, ca]
    .map((path) => {
      const s =
        path === undefined ? undefined : statSync(path, { bigint: true, throwIfNoEntry: false });
      return s ? `${s.ino}:${s.size}:${s.mtimeNs}` : "";
    })
    .join();
}

function load({ cert, key, ca, policy }: TlsFiles): SecureContextOptions {
  const options = {
    cert: readFileSync(cert),
    key: readFileSync(key),
    ca: ca ? readFileSync(ca) : undefined,
    minVersion: "TLSv1.2",
    ...policy,
  } as const;
  createSecureContext(options); // throws if the key doesn't match the certificate
  return options;
}

/**
 * Returns the TLS settings for a listening URL, or undefined for plain HTTP.
 * @throws Error if an https URL has no certificate
 */
export function serverTls(
  url: string,
  files: TlsFiles | undefined,
  log: Logger,
): ServerTls | undefined {
  if (!url.startsWith("https:")) return undefined;
  if (!files) {
    throw new Error(
      `${url} needs a certificate: give --cert-file and --key-file (or the --peer- ones)`,
    );
  }
  const certificates = new Certificates(files, log);
  const auth = files.ca
    ? { requestCert: files.clientAuth, rejectUnauthorized: files.clientAuth }
    : {};
  return {
    options: { ...certificates.current, ...auth },
    renewed: () => (certificates.refresh() ? certificates.current : undefined),
    onRejected: (reason) => log.warn("rejected connection", { url, error: reason }),
  };
}

/**
 * Returns a function that gives the TLS settings for connections to other members. It is called for
 * each connection.
 */
export function clientTls(files: TlsFiles | undefined, log: Logger): () => TlsOptions | undefined {
  if (!files) return () => undefined;
  const certificates = new Certificates(files, log);
  return () => certificates.current;
}
