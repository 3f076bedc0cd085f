// Compares both modes of kube-proxy with HAProxy (mode tcp, one thread) for HTTP traffic, and
// prints the results as JSON. It runs in its own network namespace, so the host's netfilter rules
// don't apply.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import net from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { ip, runNft } from "@flotilla/forwarding/kernel.ts";
import { EndpointNumbers } from "../../../services/kube-proxy/src/kernel-mode/endpoint-numbers.ts";
import { render } from "../../../services/kube-proxy/src/kernel-mode/render.ts";
import { replaceAll } from "../../../services/kube-proxy/src/nft/script.ts";
import { ok } from "../../support/run.ts";
import { median, round } from "./measure.ts";

const CONNECTIONS = 50;
const SECONDS = 3;

const backendConfig = (backend: number) => `
global
  maxconn 4000
  nbthread 1
defaults
  timeout connect 5s
  timeout client 60s
  timeout server 60s
frontend web
  mode http
  bind 127.0.0.1:${backend}
  http-request return status 200 content-type text/plain string "hello"
`;

const relayConfig = (backend: number, frontend: number) => `
global
  maxconn 4000
  nbthread 1
defaults
  mode tcp
  timeout connect 5s
  timeout client 60s
  timeout server 60s
listen relay
  bind 127.0.0.1:${frontend}
  server web 127.0.0.1:${backend}
`;

async function waitUntilServing(port: number): Promise<void> {
  for (let i = 0; i < 100; i++) {
    const reply = await fetch(`http://127.0.0.1:${port}/`, {
      signal: AbortSignal.timeout(1_000),
    }).catch(() => undefined);
    if (reply?.ok) return;
    await delay(50);
  }
  throw new Error(`nothing responds on port ${port}`);
}

/**
 * Returns the requests per second.
 * @throws Error if any request fails
 */
async function load(port: number, keepAlive: boolean): Promise<number> {
  const header = keepAlive ? [] : ["-H", "Connection: close"];
  const text = await ok("wrk", [
    "-t1",
    `-c${CONNECTIONS}`,
    `-d${SECONDS}s`,
    ...header,
    `http://127.0.0.1:${port}/`,
  ]);
  // wrk counts the closing of a connection as a read error only if the reply is incomplete.
  if (/Non-2xx|connect [1-9]|timeout [1-9]/.test(text)) {
    throw new Error(`requests failed:\n${text}`);
  }
  return Number(/Requests\/sec:\s+([\d.]+)/.exec(text)![1]);
}

/**
 * Measures HAProxy and kube-proxy alternately. Resolves to the median requests per second of each.
 */
async function compare(
  haproxy: number,
  ours: number,
  runs: number,
  keepAlive: boolean,
): Promise<{ haproxy: number; ours: number }> {
  const rates = { haproxy: [] as number[], ours: [] as number[] };
  for (let i = 0; i < runs; i++) {
    rates.haproxy.push(await load(haproxy, keepAlive));
    rates.ours.push(await load(ours, keepAlive));
  }
  return { haproxy: median(rates.haproxy), ours: median(rates.ours) };
}

/** Returns the throughput of one upload, in Gbit/s. */
async function upload(port: number): Promise<number> {
  const socket = net.connect(port, "127.0.0.1");
  const chunk = Buffer.alloc(1 << 20);
  const endMs = performance.now() + SECONDS * 1000;
  while (performance.now() < endMs) if (!socket.write(chunk)) await once(socket, "drain");

  socket.end();
  return (socket.bytesWritten * 8) / SECONDS / 1e9;
}

const runs = Number(process.argv[2]);
const dir = mkdtempSync(join(tmpdir(), "flotilla-proxy-"));
const children: ChildProcess[] = [];
const start = (command: string, ...args: string[]) =>
  children.push(spawn(command, args, { stdio: ["ignore", "ignore", "inherit"] }));
const startProxy = (port: number, backend: number) =>
  start(
    process.execPath,
    fileURLToPath(new URL("./proxy-child.ts", import.meta.url)),
    String(port),
    `127.0.0.1:${backend}`,
  );
try {
  await ip("", "link set lo up");
  const backend = 8080;
  const haproxy = 8081;
  const ours = 8082;
  const kernel = 8083;
  writeFileSync(join(dir, "backend.cfg"), backendConfig(backend));
  writeFileSync(join(dir, "relay.cfg"), relayConfig(backend, haproxy));
  start("haproxy", "-db", "-q", "-f", join(dir, "backend.cfg"));
  start("haproxy", "-db", "-q", "-f", join(dir, "relay.cfg"));
  startProxy(ours, backend);
  const sink = 8084;
  const oursToSink = 8085;
  net
    .createServer((socket) => socket.resume())
    .listen(sink, "127.0.0.1")
    .unref();
  startProxy(oursToSink, sink);
  for (const port of [backend, haproxy, ours]) await waitUntilServing(port);
  const userspace = {
    keepAlive: await compare(haproxy, ours, runs, true),
    connections: await compare(haproxy, ours, runs, false),
  };
  const directGbps = await upload(sink);
  const uploadGbps = await upload(oursToSink);
  // This comes last, since the kernel tracks all connections from now on, which would slow the
  // others down.
  await forwardByKernel(kernel, `127.0.0.1:${backend}`);
  await waitUntilServing(kernel);
  const nftables = { keepAlive: await load(kernel, true), connections: await load(kernel, false) };
  const ratio = (ours: number, haproxy: number) => round(ours / haproxy);
  process.stdout.write(
    JSON.stringify({
      runs,
      clients: CONNECTIONS,
      keepAliveRps: round(userspace.keepAlive.ours, 0),
      haproxyKeepAliveRps: round(userspace.keepAlive.haproxy, 0),
      keepAliveRatio: ratio(userspace.keepAlive.ours, userspace.keepAlive.haproxy),
      connectionsRps: round(userspace.connections.ours, 0),
      haproxyConnectionsRps: round(userspace.connections.haproxy, 0),
      connectionsRatio: ratio(userspace.connections.ours, userspace.connections.haproxy),
      uploadGbps: round(uploadGbps),
      directUploadGbps: round(directGbps),
      nftablesKeepAliveRatio: ratio(nftables.keepAlive, userspace.keepAlive.haproxy),
      nftablesConnectionsRatio: ratio(nftables.connections, userspace.connections.haproxy),
    }),
  );
} finally {
  for (const child of children) child.kill("SIGTERM");
  rmSync(dir, { recursive: true, force: true });
}

/** Lets the kernel forward connections as kube-proxy does with --proxy-mode=nftables. */
async function forwardByKernel(port: number, backend: string): Promise<void> {
  const networkConfig = {
    podRanges: [],
    serviceRanges: [],
    bridgedRanges: [],
    families: ["IPv4"] as const,
  };
  const rule = {
    key: "",
    protocol: "TCP",
    address: "127.0.0.1",
    port,
    service: "bench",
    backends: [backend],
    preserveSource: ["0.0.0.0/0"],
  } as const;
  await runNft(replaceAll(render([rule], new EndpointNumbers(), networkConfig)));
}
