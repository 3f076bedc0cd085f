import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, hasErrorCode, type Random } from "@flotilla/base";
import { createCa, issue, type KeyPair } from "@flotilla/pki";

/**
 * Loads the kubelet's serving certificate from the directory. If there is none, issues one from a
 * new CA and saves it.
 */
export async function servingCertificate(
  deps: { clock: Clock; random: Random },
  directory: string,
  nodeName: string,
  nodeIPs: readonly string[],
): Promise<KeyPair> {
  const certFile = join(directory, "kubelet.crt");
  const keyFile = join(directory, "kubelet.key");
  try {
    return { cert: await readFile(certFile, "utf8"), key: await readFile(keyFile, "utf8") };
  } catch (error) {
    // A key that is only unreadable must not be overwritten.
    if (!hasErrorCode(error, "ENOENT")) throw error;
    const env = { nowMs: deps.clock.now(), random: deps.random };
    const ca = createCa(`${nodeName}-ca@${Math.floor(env.nowMs / 1000)}`, env);
    const pair = issue(
      ca,
      { subject: { commonName: nodeName }, altNames: [nodeName, ...nodeIPs], usages: ["server"] },
      env,
    );
    await mkdir(directory, { recursive: true });
    await writeFile(certFile, pair.cert, { mode: 0o644 });
    await writeFile(keyFile, pair.key, { mode: 0o600 });
    return pair;
  }
}
