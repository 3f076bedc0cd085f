import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { createCa, issue, type KeyPair } from "@flotilla/pki";
import { systemClock, systemRandom } from "@flotilla/process";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { eventually } from "@flotilla/testing";
import { agentPortServer, agentTunnel } from "./agent-port.ts";

const deps = { clock: systemClock, random: systemRandom };

test("an agent's port only admits the API server's client certificate of its own cluster", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-agent-port-"));
  const env = { nowMs: systemClock.now(), random: systemRandom };
  const ca = createCa("kubernetes", env);
  writeFileSync(join(dir, "ca.crt"), ca.cert);
  const agent = createServer((socket) => socket.end("hello"));
  await listenUnix(agent, join(dir, "agent.sock"));
  const port = agentPortServer(deps, {
    socket: join(dir, "agent.sock"),
    pki: dir,
    handshakeTimeoutMs: 600_000,
  }).listen(0, "127.0.0.1");
  await once(port, "listening");
  const tunnel = agentTunnel(`127.0.0.1:${(port.address() as AddressInfo).port}`, dir);
  await listenUnix(tunnel, join(dir, "tunnel.sock"));
  t.after(() => {
    for (const server of [agent, port, tunnel]) server.close();
    rmSync(dir, { recursive: true });
  });
  const receive = (signer: KeyPair, commonName: string) => {
    const { cert, key } = issue(signer, { subject: { commonName }, usages: ["client"] }, env);
    writeFileSync(join(dir, "apiserver-kubelet-client.crt"), cert);
    writeFileSync(join(dir, "apiserver-kubelet-client.key"), key);
    return text(connect(join(dir, "tunnel.sock")));
  };

  assert.equal(await receive(ca, "kube-apiserver-kubelet-client"), "hello");
  assert.equal(await receive(ca, "system:node:madrid"), "");
  assert.equal(await receive(createCa("kubernetes", env), "kube-apiserver-kubelet-client"), "");

  let evicted = 0;
  for (let i = 0; i < 300; i++) {
    const idle = connect((port.address() as AddressInfo).port, "127.0.0.1").on("error", () => {});
    t.after(() => idle.destroy());
    idle.on("close", () => evicted++);
    await once(idle, "connect");
  }
  await eventually("256 idle connections are left", () => evicted === 300 - 256);
  assert.equal(
    await receive(ca, "kube-apiserver-kubelet-client"),
    "hello",
    "idle connections don't lock it out",
  );
});

test("a client that never starts the TLS handshake is disconnected, so that it can't occupy the port", async (t) => {
  const dir = mkdtempSync(join(tmpdir(), "flotilla-agent-port-"));
  writeFileSync(
    join(dir, "ca.crt"),
    createCa("kubernetes", { nowMs: systemClock.now(), random: systemRandom }).cert,
  );
  const port = agentPortServer(deps, { pki: dir, handshakeTimeoutMs: 20 }).listen(0, "127.0.0.1");
  await once(port, "listening");
  const silent = connect((port.address() as AddressInfo).port, "127.0.0.1");
  t.after(() => {
    silent.destroy();
    port.close();
    rmSync(dir, { recursive: true });
  });
  assert.equal(await text(silent), "");
});
