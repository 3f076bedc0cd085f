import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { silentLogger } from "@flotilla/base";
import type { ClusterSpec } from "@flotilla/cluster-spec";
import { clusterLayout, DEFAULT_NETWORK } from "@flotilla/cluster-spec";
import { systemClock, systemRandom } from "@flotilla/process";
import type { RegistryAccess } from "../config/registry-access.ts";
import { HostServices } from "./host-services.ts";

test("the DNS and registry sockets accept connections until closed, and can be reopened", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-host-"));
  t.after(() => rmSync(dir, { recursive: true }));

  const layout = clusterLayout(join(dir, "c"));
  mkdirSync(layout.run, { recursive: true });
  const registries = { proxies: {} } as RegistryAccess; // the test connects to no registry
  const services = new HostServices(layout, {
    clock: systemClock,
    random: systemRandom,
    log: silentLogger,
    registries,
  });
  // Nothing else is read.
  const spec = { runtime: "process", network: DEFAULT_NETWORK } as ClusterSpec;

  const accepting = () =>
    Promise.all(
      [layout.dnsSocket, layout.imagesSocket].map(
        (path) =>
          new Promise<boolean>((resolve) => {
            const socket = connect(path, () => resolve(true));
            socket.on("error", () => resolve(false));
            socket.on("connect", () => socket.destroy());
          }),
      ),
    );

  for (let i = 0; i < 2; i++) {
    await services.open(spec, "172.30.0.254");
    await services.open(spec, "172.30.0.254");
    assert.deepEqual(await accepting(), [true, true]);
    services.close();
    assert.deepEqual(await accepting(), [false, false]);
  }
});
