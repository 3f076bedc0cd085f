import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { type ClusterSpec, DEFAULT_NETWORK, defaultNodes } from "@flotilla/cluster-spec";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { FakeClock, freePort } from "@flotilla/testing";
import { PortMappings } from "./port-mappings.ts";

test("a published NodePort leads to a node that is running, until it is removed from the spec", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "flotilla-node-ports-"));
  const socket = join(directory, "forward.sock");
  const echoingRelay = createServer((client) =>
    client.once("data", (line) => client.end(`OK\n${line}`)),
  );
  await listenUnix(echoingRelay, socket);

  const port = await freePort();
  const spec = {
    nodes: defaultNodes(1, 1),
    network: DEFAULT_NETWORK,
    nodePorts: [port],
  } as ClusterSpec;
  const running = [...spec.nodes];
  const mappings = new PortMappings(
    socket,
    { clock: new FakeClock(), bindAddress: "127.0.0.1" },
    () => running,
  );
  t.after(() => {
    mappings.close();
    echoingRelay.close();
    rmSync(directory, { recursive: true });
  });

  await mappings.set(spec);
  for (const { address } of spec.nodes) {
    assert.equal(await text(connect(port, "127.0.0.1")), `CONNECT ${address}:${port}\n`);
    running.shift();
  }

  await mappings.set({ ...spec, nodePorts: [] });
  await assert.rejects(text(connect(port, "127.0.0.1")), { code: "ECONNREFUSED" });
});
