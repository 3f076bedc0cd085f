import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Clock, Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { type ClusterAuthorities, createAuthority, createClusterAuthorities, type IssueEnv, issue } from "@flotilla/pki";
import { syncDirectory } from "@flotilla/process";
import { DamagedFileError } from "../errors.ts";

/** Reads the cluster's certificate authorities from `<state>/pki`. The first call creates them. */
export function loadAuthorities(layout: Layout, env: IssueEnv): ClusterAuthorities {
  const file = (name: string) => join(layout.pki, name);
  const known = madeOnce(file("authorities.json"), env, () => createClusterAuthorities(env));
  if (known.frontProxyCa) return known;
  // Clusters made by early versions lack the authority for the front proxy. It is added here.
  return { ...known, frontProxyCa: madeOnce(file("front-proxy-ca.json"), env, () => createAuthority("front-proxy-ca", env)) };
}

function madeOnce<T>(file: string, env: IssueEnv, make: () => T): T {
  if (!existsSync(file)) {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
    const own = `${file}.${Buffer.from(env.random.bytes(8)).toString("hex")}`;
    try {
      writeFileSync(own, JSON.stringify(make()), { mode: 0o600, flush: true });
      // Containers that share the folder may run this at the same time. Only the first link succeeds; the others read its file.
      linkSync(own, file);
      syncDirectory(dirname(file));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    } finally {
      rmSync(own, { force: true });
    }
  }
  const text = readFileSync(file, "utf8");
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new DamagedFileError(file, error as Error);
  }
}

/** What a client of the store needs: the authority of its members, and a certificate of its own. */
export interface StoreAccess {
  ca: string;
  cert: string;
  key: string;
}

/** A certificate with which flotillad can call the members of the store, both as a client and as a peer. */
export function storeAccess(authorities: ClusterAuthorities, clock: Clock, random: Random): StoreAccess {
  const pair = issue(authorities.etcdCa, { subject: { commonName: "flotillad" }, usages: ["client"] }, { now_ms: clock.now(), random });
  return { ca: authorities.etcdCa.cert, cert: pair.cert, key: pair.key };
}
