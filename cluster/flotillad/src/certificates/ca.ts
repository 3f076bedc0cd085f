import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Clock, Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { type ClusterCas, createClusterCas, type IssueEnv, issue } from "@flotilla/pki";
import { replaceFile, syncDirectory } from "@flotilla/process";
import { DamagedFileError } from "../errors.ts";

/** Reads the cluster's CAs from `<state>/pki`. The first call creates them. */
export function loadCas(layout: Layout, env: IssueEnv): ClusterCas {
  return loadOrCreate(join(layout.pki, "cas.json"), env, () => createClusterCas(env));
}

/** Replaces the cluster's CAs with those that kubeadm has created on a blank node. */
export const saveCas = (layout: Layout, cas: ClusterCas): void =>
  replaceFile(join(layout.pki, "cas.json"), JSON.stringify(cas), 0o600);

function loadOrCreate<T>(file: string, env: IssueEnv, make: () => T): T {
  if (!existsSync(file)) {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    const tempFile = `${file}.${Buffer.from(env.random.bytes(8)).toString("hex")}`;
    try {
      writeFileSync(tempFile, JSON.stringify(make()), { mode: 0o600, flush: true });
      // Containers that share the directory may race here. Only the first link succeeds; the others
      // read its file.
      linkSync(tempFile, file);
      syncDirectory(dirname(file));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    } finally {
      rmSync(tempFile, { force: true });
    }
  }
  const text = readFileSync(file, "utf8");
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new DamagedFileError(file, error as Error);
  }
}

/** Client credentials for etcd: the CA certificate, and a client certificate with its key. */
export interface EtcdCredentials {
  ca: string;
  cert: string;
  key: string;
}

/**
 * Issues a certificate with which flotillad can call etcd members on both their client and peer
 * ports.
 */
export function etcdCredentials(cas: ClusterCas, clock: Clock, random: Random): EtcdCredentials {
  const pair = issue(
    cas.etcdCa,
    { subject: { commonName: "flotillad" }, usages: ["client"] },
    { nowMs: clock.now(), random },
  );
  return { ca: cas.etcdCa.cert, cert: pair.cert, key: pair.key };
}
