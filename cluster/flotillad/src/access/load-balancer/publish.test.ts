import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type TestContext, test } from "node:test";
import { Nodes, Services } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { DEFAULT_NETWORK } from "@flotilla/cluster-spec";
import { systemClock, systemRandom } from "@flotilla/process";
import { eventually } from "@flotilla/testing";
import { publishLoadBalancers } from "./publish.ts";

/** A fake relay that records the lines it receives. */
async function relay(t: TestContext) {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-balancers-"));
  const path = join(dir, "services.sock");
  const lines: string[] = [];
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on("error", () => {});
    createInterface({ input: socket }).on("line", (line) => lines.push(line));
  });
  await new Promise<void>((resolve) => server.listen(path, resolve));
  const disconnect = () => {
    for (const socket of sockets) socket.destroy();
  };
  t.after(() => {
    disconnect();
    server.close();
    rmSync(dir, { recursive: true });
  });
  return { path, lines, disconnect };
}

test("the relay gets the rules after each change, and again after it was restarted", async (t) => {
  const { path, lines, disconnect } = await relay(t);
  const api = new FakeApiClient(systemClock);
  api.seed(Nodes, {
    metadata: { name: "a" },
    status: { addresses: [{ type: "InternalIP", address: "172.30.0.21" }] },
  });

  const publisher = publishLoadBalancers(
    { clock: systemClock, random: systemRandom, log: silentLogger },
    api,
    path,
    {
      ...DEFAULT_NETWORK,
      nodeSubnet: "172.30.0.0/24",
    },
  );
  t.after(() => publisher.stop());

  const lastIs = (what: string, matches: RegExp, count: number) =>
    eventually(what, async () =>
      lines.length >= count && matches.test(lines.at(-1)!) ? true : undefined,
    );
  await lastIs("no rules at first", /^\[\]$/, 1);

  api.seed(Services, {
    metadata: { name: "web", namespace: "d" },
    spec: { type: "LoadBalancer", ports: [{ port: 80, nodePort: 30080 }] },
    status: { loadBalancer: { ingress: [{ ip: "172.30.0.200" }] } },
  });
  await lastIs("the new service", /"backends":\["172\.30\.0\.21:30080"\]/, 2);

  const before = lines.length;
  disconnect();
  await lastIs("the same again", /172\.30\.0\.200:80/, before + 1);
  assert.equal(lines.at(-1), lines[before - 1]);
});
