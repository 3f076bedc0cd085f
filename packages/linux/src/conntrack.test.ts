// Requires: root, namespaces, cluster-tools
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import net from "node:net";
import { test } from "node:test";
import { watchTcpConnections } from "./conntrack.ts";
import { createNetwork, inNetwork } from "./netns/namespace.ts";

const RULES = `table ip test {
  chain output { type nat hook output priority -100; ip daddr 127.0.0.9 dnat to 127.0.0.1; }
}`;

test("events show where a connection has arrived, whether it was accepted, and who closed it", async (t) => {
  const network = createNetwork();
  const server = net.createServer((socket) => socket.end());
  const queue = inNetwork(network, () => {
    execFileSync("ip", ["link", "set", "lo", "up"]);
    execFileSync("nft", ["-f", "-"], { input: RULES });
    server.listen(8080);
    return watchTcpConnections();
  });
  t.after(() => {
    queue.close();
    server.close();
  });

  async function connect(port: number): Promise<string[]> {
    const handle = inNetwork(network, () => new net.BoundSocket({ host: "0.0.0.0" }));
    const socket = new net.Socket({ handle }).connect({ host: "127.0.0.9", port }).resume();
    await once(socket, "close").catch(() => {});
    return queue.read(100).events.map(({ type, destination, server }) => {
      assert.deepEqual(
        [destination, server],
        [
          { host: "127.0.0.9", port },
          { host: "127.0.0.1", port },
        ],
      );
      return type;
    });
  }

  assert.deepEqual(await connect(8080), ["opened", "accepted", "closedByServer"]);
  assert.deepEqual(await connect(8081), ["opened"]);
});
