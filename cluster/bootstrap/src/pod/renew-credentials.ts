import { rmSync } from "node:fs";
import { join } from "node:path";
import { expiryAdvice, renew } from "../certs.ts";
import type { HostDeps } from "../dependencies.ts";
import { discover } from "../discovery.ts";
import { bootstrapClientConfig, writeBootstrapKubeconfig } from "../join.ts";
import type { HostLayout } from "../layout.ts";
import type { PodNode } from "./first-start.ts";

/**
 * Renews certificates that expired while the node was down, or expire soon. A control plane node
 * signs its own. A worker repeats the TLS bootstrap with the token.
 */
export async function renewCredentials(
  deps: HostDeps,
  layout: HostLayout,
  { ordinal, endpoint, token }: PodNode,
): Promise<void> {
  if (!expiryAdvice(deps.clock.now())) return;
  if (ordinal.role === "control-plane") {
    renew(deps, "all");
    return;
  }
  deps.terminal.print("[certs] The kubelet's certificate has expired. Requesting a new one");
  const cluster = await discover(deps, {
    endpoint,
    token,
    hashes: [],
    timeoutMs: Number.POSITIVE_INFINITY,
  });
  writeBootstrapKubeconfig(layout, bootstrapClientConfig(cluster, token));
  rmSync(join(layout.host.kubernetes, "kubelet.conf"), { force: true });
}
