import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Secrets } from "@flotilla/api";
import type { Timer } from "@flotilla/base";
import { type BootstrapToken, parseBootstrapToken } from "@flotilla/pki";
import { putAll } from "../cluster-objects.ts";
import { createClient } from "../control-plane.ts";
import type { HostDeps } from "../dependencies.ts";
import { uploadCertificates } from "../shared-certificates.ts";
import { listTokens, secretName, tokenSecret } from "../tokens.ts";

/** The bootstrap token, and the key that decrypts the shared control plane certificates. */
export interface JoinCredentials {
  token: BootstrapToken;
  certificateKey: string;
}

const POLL_INTERVAL_MS = 30_000;
const DESCRIPTION = "Lets the pods of Flotilla's Helm chart join.";

/**
 * Reads the chart's Secret, which is mounted at `dir`.
 * @throws Error if the token is malformed
 */
export function readJoinCredentials(dir: string): JoinCredentials {
  const read = (file: string) => readFileSync(join(dir, file), "utf8").trim();
  const token = parseBootstrapToken(read("token"));
  if (!token) throw new Error(`${dir}/token is not of the form "abcdef.0123456789abcdef"`);
  return { token, certificateKey: read("certificate-key") };
}

/**
 * Keeps the cluster's bootstrap token and certificate key in sync with the Secret. They can change
 * after the cluster is created: a new installation may reuse the data of an earlier one, and some
 * tools regenerate the Secret each time.
 * @returns a function that stops the sync
 */
export function syncJoinCredentials(deps: HostDeps, read: () => JoinCredentials): () => void {
  const { clock, log } = deps;
  let accepted = "";
  let timer: Timer | undefined;
  const sync = async () => {
    const credentials = read();
    if (JSON.stringify(credentials) === accepted) return;
    await accept(deps, credentials);
    accepted = JSON.stringify(credentials);
  };
  const repeat = async () => {
    // The API server isn't up yet right after startup.
    await sync().catch((error) =>
      log.warn("could not sync the join credentials", { error: (error as Error).message }),
    );
    timer = clock.setTimeout(() => void repeat(), POLL_INTERVAL_MS);
  };
  void repeat();
  return () => timer?.cancel();
}

async function accept(deps: HostDeps, { token, certificateKey }: JoinCredentials): Promise<void> {
  const client = createClient(deps, "admin.conf");
  try {
    await putAll(client, deps.clock, [
      tokenSecret({ token, ttlMs: 0, description: DESCRIPTION }, deps.clock.now()),
    ]);
    await uploadCertificates(deps, client, certificateKey, false);
    const description = Buffer.from(DESCRIPTION).toString("base64");
    for (const { metadata, data } of await listTokens(client)) {
      if (data?.["description"] !== description || metadata.name === secretName(token.id)) continue;
      await client.delete(Secrets, metadata.name!, { namespace: metadata.namespace! });
    }
  } finally {
    client.close();
  }
}
