import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Secrets } from "@flotilla/api";
import type { Timer } from "@flotilla/base";
import { type BootstrapToken, parseBootstrapToken } from "@flotilla/pki";
import { putAll } from "../cluster-objects.ts";
import { clientOf } from "../control-plane.ts";
import type { HostPorts } from "../dependencies.ts";
import { uploadCertificates } from "../shared-certificates.ts";
import { listTokens, secretName, tokenSecret } from "../tokens.ts";

/** What machines need to join: the token with which they ask, and the key that decrypts the certificates of control planes. */
export interface Invitation {
  token: BootstrapToken;
  certificateKey: string;
}

const LOOK_MS = 30_000;
const DESCRIPTION = "Lets the pods of Flotilla's Helm chart join.";

/** Reads the Secret of the chart, which is mounted at this folder. @throws Error if the token is malformed */
export function readInvitation(folder: string): Invitation {
  const read = (file: string) => readFileSync(join(folder, file), "utf8").trim();
  const token = parseBootstrapToken(read("token"));
  if (!token) throw new Error(`${folder}/token is not of the form "abcdef.0123456789abcdef"`);
  return { token, certificateKey: read("certificate-key") };
}

/**
 * Lets the cluster accept what the Secret says now. It may have another token than when the cluster was made: a new installation finds the
 * data of an earlier one, and some tools write a new Secret each time. @returns a function that ends this
 */
export function keepInvitation(ports: HostPorts, read: () => Invitation): () => void {
  const { clock, log } = ports;
  let accepted = "";
  let timer: Timer | undefined;
  const look = async () => {
    const invitation = read();
    if (JSON.stringify(invitation) === accepted) return;
    await accept(ports, invitation);
    accepted = JSON.stringify(invitation);
  };
  const repeat = async () => {
    // Right after the start, the API server doesn't answer yet.
    await look().catch((error) => log.warn("could not let further machines join", { error: (error as Error).message }));
    timer = clock.setTimeout(() => void repeat(), LOOK_MS);
  };
  void repeat();
  return () => timer?.cancel();
}

async function accept(ports: HostPorts, { token, certificateKey }: Invitation): Promise<void> {
  const client = clientOf(ports, "admin.conf");
  try {
    await putAll(client, ports.clock, [tokenSecret({ token, ttl_ms: 0, description: DESCRIPTION }, ports.clock.now())]);
    await uploadCertificates(ports, client, certificateKey, false);
    const description = Buffer.from(DESCRIPTION).toString("base64");
    for (const { metadata, data } of await listTokens(client)) {
      if (data?.["description"] !== description || metadata.name === secretName(token.id)) continue;
      await client.delete(Secrets, metadata.name!, { namespace: metadata.namespace! });
    }
  } finally {
    client.close();
  }
}
