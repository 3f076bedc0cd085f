import { rmSync } from "node:fs";
import { join } from "node:path";
import { CERTIFICATE_NAMES, expiryAdvice, renew } from "../certs.ts";
import type { HostPorts } from "../dependencies.ts";
import { discover } from "../discovery.ts";
import { accessWith, writeBootstrapAccess } from "../join.ts";
import type { HostLayout } from "../layout.ts";
import type { PodMachine } from "./first-start.ts";

/**
 * Renews certificates that have expired while the machine was off, or will soon. A control plane signs its own. A worker asks for another
 * one with the token, as when it joined.
 */
export async function renewAccess(ports: HostPorts, layout: HostLayout, { place, endpoint, token }: PodMachine): Promise<void> {
  if (!expiryAdvice(ports.clock.now())) return;
  if (place.role === "control-plane") {
    for (const name of CERTIFICATE_NAMES) renew(ports, name);
    return;
  }
  ports.terminal.say("[certs] The kubelet's certificate has expired. Requesting a new one");
  const cluster = await discover(ports, { endpoint, token, hashes: [], limit_ms: Number.POSITIVE_INFINITY });
  writeBootstrapAccess(layout, accessWith(cluster, token));
  rmSync(join(layout.host.kubernetes, "kubelet.conf"), { force: true });
}
