import { renew } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import type { Host } from "./lan.ts";

const DAY_MS = 86_400_000;
const PKI_DIR = "/etc/kubernetes/pki";

/**
 * Replaces a certificate of a host by one that expired a month ago, as if the host had been off
 * since.
 * @param name such as "etcd/peer"
 */
export async function expire(host: Host, name: string): Promise<void> {
  const read = (file: string) => host.sh(`cat ${PKI_DIR}/${file}`);
  const signer = name.includes("etcd") ? "etcd/ca" : "ca";
  const ca = { cert: await read(`${signer}.crt`), key: await read(`${signer}.key`) };
  const env = { nowMs: systemClock.now() - 395 * DAY_MS, random: systemRandom };
  const { cert, key } = renew(ca, await read(`${name}.crt`), env);
  for (const [extension, stdin] of Object.entries({ crt: cert, key })) {
    await host.sh(`cat > ${PKI_DIR}/${name}.${extension}`, { stdin });
  }
}
