import { readFile } from "node:fs/promises";
import { createSecureContext } from "node:tls";
import type { Clock, Logger } from "@flotilla/base";
import { FileReload } from "../file-reload.ts";
import { parseCertificates } from "./ca-bundle.ts";

/**
 * PEM texts of the server's certificate and key, and of the CAs whose client certificates it
 * accepts.
 */
export interface CertificateTexts {
  cert: string;
  key: string;
  ca?: string;
  /** The CAs of front proxies (--requestheader-client-ca-file). */
  frontProxyCa?: string;
}

export interface CertificateFiles {
  cert: string;
  key: string;
  ca: string | undefined;
  frontProxyCa?: string | undefined;
}

/**
 * Holds the serving certificate and the client CAs, and reloads them if their files change. A new
 * certificate is used only once it matches the key, since the two files aren't written atomically.
 */
export class Certificates {
  private readonly reload: FileReload;
  private readonly listeners: ((texts: CertificateTexts) => void)[] = [];
  current: CertificateTexts;

  constructor(
    { clock, log }: { clock: Clock; log: Logger },
    files: CertificateFiles,
    texts: CertificateTexts,
  ) {
    this.current = texts;
    this.reload = new FileReload(clock, inOrder(files), inOrder(texts), {
      use: (changed) => {
        this.renew(toCertificateTexts(files, changed));
        log.info("serving a renewed certificate");
      },
      onError: (error) => log.warn("a changed certificate cannot be used yet", { error }),
    });
  }

  /**
   * Reads the certificate files.
   * @throws Error that names a file if it can't be read, or its flag if it is empty
   */
  static async read(files: CertificateFiles): Promise<CertificateTexts> {
    return toCertificateTexts(
      files,
      await Promise.all(inOrder(files).map((path) => readFile(path, "utf8"))),
    );
  }

  onRenewed(listener: (texts: CertificateTexts) => void): void {
    this.listeners.push(listener);
  }

  start(): void {
    this.reload.start();
  }

  stop(): void {
    this.reload.stop();
  }

  /**
   * Replaces the certificates and notifies the listeners.
   * @throws Error if the certificate and key don't match, or if a CA file has no certificate
   */
  private renew(texts: CertificateTexts): void {
    createSecureContext(texts);
    for (const bundle of [texts.ca, texts.frontProxyCa]) {
      if (bundle !== undefined && parseCertificates(bundle).length === 0) {
        throw new Error("missing content for CA bundle");
      }
    }

    this.current = texts;
    for (const listener of this.listeners) listener(texts);
  }
}

const inOrder = ({ cert, key, ca, frontProxyCa }: CertificateFiles | CertificateTexts): string[] =>
  [cert, key, ca, frontProxyCa].filter((each) => each !== undefined);

/**
 * Names the contents of the certificate, key and CA files.
 * @throws Error if the certificate or key is empty. Node.js would accept that, and then fail every
 *   handshake.
 */
function toCertificateTexts(
  files: CertificateFiles,
  [cert = "", key = "", ...cas]: readonly string[],
): CertificateTexts {
  if (cert === "" || key === "") {
    throw new Error(
      `the file of ${cert === "" ? "--tls-cert-file" : "--tls-private-key-file"} is empty`,
    );
  }

  const texts: CertificateTexts = { cert, key };
  if (files.ca !== undefined) texts.ca = cas.shift();
  if (files.frontProxyCa !== undefined) texts.frontProxyCa = cas.shift();
  return texts;
}
