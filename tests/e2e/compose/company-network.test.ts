// Follows "Proxies and private registries" in docs/guides/docker.md.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { TLSSocket } from "node:tls";
import { joinSockets } from "@flotilla/forwarding/tunnel.ts";
import { createLayer, createTestImage } from "@flotilla/oci/testing/images.ts";
import { startRegistry } from "@flotilla/oci/testing/registry.ts";
import { createCa, issue } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import { findBridgeAddress } from "../../support/docker.ts";
import { dir, kubectl, removeCluster, startCluster } from "./cluster.ts";

const MIRROR = "mirror.company.example";

test("a node pulls an image through the proxy, from a mirror that has a certificate of the company's CA", async (t) => {
  const registry = await startRegistry();
  const layer = await createLayer([{ name: "sleep", mode: 0o755 }, readFileSync("/bin/busybox")]);
  registry.push("library/sleeper:1", createTestImage([layer], { Cmd: ["/sleep", "9999"] }));

  const env = { nowMs: systemClock.now(), random: systemRandom };
  const ca = createCa("company", env);
  const identity = issue(
    ca,
    { subject: { commonName: MIRROR }, altNames: [MIRROR], usages: ["server"] },
    env,
  );
  const targets = new Set<string | undefined>();
  const proxy = createServer().on("connect", (request, socket) => {
    targets.add(request.url);
    socket.write("HTTP/1.1 200 OK\r\n\r\n");
    joinSockets(
      new TLSSocket(socket, { isServer: true, ...identity }),
      connect(Number(registry.host.split(":")[1]), "127.0.0.1"),
    );
  });
  const host = await findBridgeAddress();
  await once(proxy.listen(0, host), "listening");
  t.after(async () => {
    await removeCluster();
    proxy.close();
    registry.close();
  });

  const files = {
    "ca.crt": ca.cert,
    "registries.yaml": `mirrors: { docker.io: { endpoint: ["https://${MIRROR}"] } }`,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text);
  const volumes = Object.keys(files).map((name) => `${join(dir, name)}:/etc/flotilla/${name}:ro`);
  const override = join(dir, "override.yml");
  writeFileSync(override, JSON.stringify({ services: { flotilla: { volumes } } }));
  const HTTPS_PROXY = `http://${host}:${(proxy.address() as AddressInfo).port}`;
  const cluster = await startCluster({ HTTPS_PROXY, FLOTILLA_WORKERS: "1" }, [override]);

  await kubectl("run", "sleeper", "--image=sleeper:1");
  await kubectl(
    "wait",
    "pod/sleeper",
    "--for=condition=Ready",
    "--timeout=3m",
    "--request-timeout=0",
  );
  assert.deepEqual([...targets], [`${MIRROR}:443`]);

  // The name of the mirror only resolves at the proxy, so the node's own engine uses that too.
  const pull = ["docker", "pull", `${MIRROR}/library/sleeper:1`];
  assert.match(await cluster.flotilla("ssh", "worker1", ...pull), /Downloaded newer image/);
});
