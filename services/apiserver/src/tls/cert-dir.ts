import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { createCa, issue } from "@flotilla/pki";
import { type BaseDeps, FlagError } from "@flotilla/process";
import { replaceFile } from "@flotilla/process/replace-file.ts";

/** The values of --tls-cert-file, --tls-private-key-file and --cert-dir. */
export interface ServingFlags {
  cert: string | undefined;
  key: string | undefined;
  directory: string;
}

/** The names of the Service `kubernetes`, by which pods connect. */
const SERVICE_NAMES = ["kubernetes.default.svc", "kubernetes.default", "kubernetes"];

/**
 * Returns the paths of the serving certificate and its key. Unless flags name them, they are
 * apiserver.crt and apiserver.key in the directory, and are generated if neither exists (upstream:
 * SecureServingOptions.MaybeDefaultWithSelfSignedCerts).
 * @param hosts the addresses and names for which a generated certificate is valid; the first is the
 *   advertised address
 * @throws FlagError if only one of the pair is given or exists; Node's system error if the
 *   directory can't be written
 */
export function servingFiles(
  deps: BaseDeps,
  flags: ServingFlags,
  hosts: readonly string[],
): { cert: string; key: string } {
  if (flags.cert && flags.key) return { cert: flags.cert, key: flags.key };
  if (flags.cert || flags.key) {
    throw new FlagError("--tls-cert-file and --tls-private-key-file must both be given");
  }
  if (flags.directory === "") throw new FlagError("--cert-dir or --tls-cert-file is required");

  const files = {
    cert: join(flags.directory, "apiserver.crt"),
    key: join(flags.directory, "apiserver.key"),
  };
  const missing = Object.values(files).filter((path) => !existsSync(path));
  if (missing.length === 0) return files;
  if (missing.length === 1) {
    throw new FlagError(
      `error reading ${missing[0]}, certificate and key must be supplied as a pair`,
    );
  }

  const env = { nowMs: deps.clock.now(), random: deps.random };
  const suffix = `@${Math.floor(env.nowMs / 1000)}`;
  const ca = createCa(`${hosts[0]}-ca${suffix}`, env);
  const altNames = [...new Set([...hosts, ...SERVICE_NAMES])];
  const pair = issue(
    ca,
    { subject: { commonName: `${hosts[0]}${suffix}` }, altNames, usages: ["server"] },
    env,
  );
  mkdirSync(flags.directory, { recursive: true });
  replaceFile(files.key, pair.key, 0o600);
  // The file includes the CA, so that clients can use it as their trust root.
  replaceFile(files.cert, pair.cert + ca.cert, 0o644);
  deps.log.info("generated a self-signed certificate", files);
  return files;
}
