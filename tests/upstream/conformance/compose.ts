// Starts the cluster of docker-compose.yml for the conformance suite.
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { joinSockets } from "@flotilla/forwarding/tunnel.ts";
import { dir, KUBECONFIG, removeCluster, startCluster } from "../../e2e/compose/cluster.ts";
import { findBridgeAddress } from "../../support/docker.ts";

/** The registry whose images the suite uses by default. */
const UPSTREAM_REGISTRY = "registry.k8s.io";

/**
 * Calls `run` while a cluster of docker-compose.yml with one control plane node is up.
 * @param registry the `host:port` of a registry on this host's loopback address that has the suite's
 *   images. The cluster uses it as a mirror of upstream's registry.
 */
export async function onComposeCluster(
  workers: string,
  registry: string | undefined,
  run: (kubeconfig: string) => Promise<void>,
): Promise<void> {
  // Containers can't reach the host's loopback address.
  const relay = createServer((socket) =>
    joinSockets(socket, connect(Number(registry?.split(":")[1]), "127.0.0.1")),
  );

  try {
    const overrides: string[] = [];
    if (registry !== undefined) {
      const host = await findBridgeAddress();
      await once(relay.listen(0, host), "listening");
      overrides.push(writeMirror(`http://${host}:${(relay.address() as AddressInfo).port}`));
    }

    console.error("starting a cluster with Docker Compose");
    const size = { FLOTILLA_CONTROL_PLANES: "1", FLOTILLA_WORKERS: workers };
    await startCluster({ ...size, FLOTILLA_FAILOVER: "default" }, overrides);
    await run(KUBECONFIG);
  } finally {
    await removeCluster();
    relay.close();
  }
}

/** Returns the path of a Compose file that gives the cluster a mirror of upstream's registry. */
function writeMirror(endpoint: string): string {
  const registries = join(dir, "registries.yaml");
  const mirrors = { [UPSTREAM_REGISTRY]: { endpoint: [endpoint] } };
  writeFileSync(registries, JSON.stringify({ mirrors }));

  const override = join(dir, "override.yml");
  const volumes = [`${registries}:/etc/flotilla/registries.yaml:ro`];
  writeFileSync(override, JSON.stringify({ services: { flotilla: { volumes } } }));
  return override;
}
