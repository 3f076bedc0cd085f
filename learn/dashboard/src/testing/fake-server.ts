// Serves the built dashboard with a fake cluster, as flotillad would. For development, run this
// file and open the URL that it prints. Arguments: the numbers of control plane nodes, workers, and
// pods per worker.
import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { text } from "node:stream/consumers";
import {
  applyFrame,
  type ClusterEvent,
  type Explanation,
  type Frame,
  type Key,
  type PodEntry,
  type Table,
} from "@flotilla/recording";
import { type WebSocket, WebSocketServer } from "ws";
import { FakeCluster, type FakeSize } from "./fake-cluster.ts";
import { FakeDrills } from "./fake-drills.ts";
import { FakeExperiments } from "./fake-experiments.ts";
import { FakeLabs } from "./fake-labs.ts";
import { buildFakePod, FakeObjects } from "./fake-objects.ts";

/** Returns the output of `flotilla why` for a pod whose image doesn't exist. */
const explain = (name: string): Explanation[] => [
  {
    object: `pod/${name || "web-1"}`,
    namespace: "default",
    severity: "problem",
    text: {
      en: "Its image web:v9 can't be pulled.",
      es: "Su imagen web:v9 no se puede descargar.",
    },
    evidence: [{ kind: "event", name: "Failed", text: 'Failed to pull image "web:v9": not found' }],
    similarCount: 1,
    next: `kubectl describe pod ${name || "web-1"}`,
  },
];

const CSP =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; font-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
const TYPES: Record<string, string> = {
  ".html": "text/html",
  ".js": "text/javascript",
  ".css": "text/css",
  ".svg": "image/svg+xml",
};
const FRAME_MS = 200;
/** Number of past tables to keep. */
const TABLES = 3000;

export interface FakeServer {
  url: string;
  cluster: FakeCluster;
  objects: FakeObjects;
  experiments: FakeExperiments;
  labs: FakeLabs;
  drills: FakeDrills;
  /** Returns the server's time in Unix milliseconds. */
  now(): number;
  /** Advances the fake clock. Requires `start`. */
  pass(ms: number): void;
  /** Closes all connections, like a restart of flotillad. */
  disconnect(): void;
  close(): void;
}

/**
 * Serves the dashboard with a fake cluster.
 * @param start if set, the server uses a fake clock that starts at this time and advances only with
 *   `pass`
 */
export async function serveFake(
  dir: string,
  size: FakeSize,
  port = 0,
  start?: number,
): Promise<FakeServer> {
  const world = new World(size, start);
  const { cluster, objects, labs, drills, experiments } = world;
  const sockets = new WebSocketServer({ noServer: true });

  const server = createServer(async (request, response) => {
    const url = new URL(request.url!, "http://localhost");
    if (url.pathname === "/" || url.pathname.startsWith("/assets/")) {
      return sendFile(dir, url.pathname, response);
    }
    const found = await handleRequest(world, request, url);
    response.statusCode = !found ? 404 : 200;
    response.end(
      typeof found === "string"
        ? found
        : JSON.stringify(found || { message: "there is no such thing" }),
    );
  });

  server.on("upgrade", (request, socket, head) =>
    sockets.handleUpgrade(request, socket, head, (client) => {
      if (request.url!.startsWith("/terminal")) return runShell(client);
      if (request.url!.startsWith("/labs")) {
        return labs.connect(client, request.url!.endsWith("=es") ? "es" : "en");
      }
      if (request.url?.startsWith("/drills")) return drills.connect(client);
      world.follow(client);
    }),
  );

  await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
  const disconnect = () => {
    for (const client of sockets.clients) client.terminate();
  };

  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    cluster,
    objects,
    experiments,
    labs,
    drills,
    disconnect,
    now: () => world.now(),
    pass: (ms) => world.pass(ms),
    close() {
      world.stop();
      disconnect();
      server.close();
      server.closeAllConnections();
    },
  };
}

/** The fake cluster, its history, and its subscribers. */
class World {
  readonly cluster: FakeCluster;
  readonly objects = new FakeObjects();
  readonly labs = new FakeLabs();
  readonly experiments = new FakeExperiments(() => this.now());
  readonly drills: FakeDrills;
  readonly startedAt: number;
  readonly events: ClusterEvent[] = [];
  private readonly past: { at: number; table: Table }[] = [];
  private readonly maxTables: number;
  private readonly streams = new Set<WebSocket>();
  private readonly timer: NodeJS.Timeout | undefined;
  private fakeTime: number | undefined;

  constructor(size: FakeSize, start: number | undefined) {
    this.fakeTime = start;
    this.startedAt = this.now();
    this.cluster = new FakeCluster(this.startedAt, size);
    this.drills = new FakeDrills(this.cluster, () => this.now());
    this.maxTables = TABLES / Math.ceil(size.workers / 50);
    if (start === undefined) this.timer = setInterval(() => this.step(), FRAME_MS);
  }

  now(): number {
    return this.fakeTime ?? Date.now();
  }

  pass(ms: number): void {
    if (this.fakeTime === undefined) throw new Error("this server uses the real clock");
    for (const end = this.fakeTime + ms; this.fakeTime < end;) {
      this.fakeTime = Math.min(end, this.fakeTime + FRAME_MS);
      this.step();
    }
  }

  private step(): void {
    const frame = this.cluster.step(this.now());
    this.events.push(...frame.events);
    this.past.push({ at: frame.at, table: this.cluster.table });
    if (this.past.length > this.maxTables) this.past.shift();
    for (const socket of this.streams) socket.send(JSON.stringify(frame));
  }

  /** Sends the cluster as it is now, and then its changes. */
  follow(client: WebSocket): void {
    client.send(JSON.stringify(full(this.now(), this.cluster.table)));
    this.streams.add(client);
    client.on("close", () => this.streams.delete(client));
  }

  tableAt(at: number): Table {
    return (
      this.past.findLast((old) => old.at <= at)?.table ?? this.past[0]?.table ?? this.cluster.table
    );
  }

  stop(): void {
    clearInterval(this.timer);
  }
}

const full = (at: number, table: Table): Frame => ({
  at,
  full: true,
  entries: Object.fromEntries(table),
  events: [],
});

/** Handles a request as flotillad does. Returns undefined for 404. */
async function handleRequest(world: World, request: IncomingMessage, url: URL): Promise<unknown> {
  const route = `${request.method} ${url.pathname.split("/")[1]}`;
  const value = (name: string) => url.searchParams.get(name) ?? "";
  const body = async () => JSON.parse(await text(request));
  return (
    handleHistory(world, route, value) ??
    (await handleObjects(world.objects, route, value, body)) ??
    (await handleExperiments(world.experiments, route, body)) ??
    (await handleFaults(world.cluster, route, url, body))
  );
}

type Value = (name: string) => string;
type Body = () => Promise<any>;

function handleHistory(world: World, route: string, value: Value): unknown {
  const at = Number(value("at")) || world.now();
  switch (route) {
    case "GET history": {
      const events = world.events.filter(
        (event) => event.at >= Number(value("from")) && event.at < Number(value("to")),
      );
      return { start: world.startedAt, events, thinned: false };
    }
    case "GET table":
      return full(at, world.tableAt(at));
    case "GET object": {
      const status = applyFrame(world.tableAt(at), { at, entries: {}, events: [] }).get(
        value("key") as Key,
      );
      if (value("key").startsWith("pod/")) return buildFakePod(value("key"), status as PodEntry);
      return { apiVersion: "v1", kind: "Object", metadata: { name: value("key") }, status };
    }
    case "GET trace":
      return world.cluster.traces.get(value("request"));
    case "GET logs":
      return value("key").startsWith("process/")
        ? `I1220 01:02:03 ${value("key")} is running\n`
        : undefined;
    case "GET lines": {
      // One line each second.
      const until = Number(value("until") || world.now());
      const seconds = Array.from({ length: 30 }, (_, i) => Math.floor(until / 1000) - 29 + i);
      return seconds.map((second) => ({
        at: second * 1000,
        text: `${value("key")} works, second ${second}`,
      }));
    }
  }
}

async function handleObjects(
  objects: FakeObjects,
  route: string,
  value: Value,
  body: Body,
): Promise<unknown> {
  switch (route) {
    case "GET kinds":
      return { done: objects.kinds() };
    case "GET list":
      return { done: objects.list(value("type")) };
    case "GET yaml":
      return {
        done: objects.yaml(value("type"), value("name"), {
          revealSecret: value("values") === "true",
        }),
      };
    case "GET why":
      return explain(value("name"));
    case "POST edit":
      return objects.edit(await body());
    case "POST apply":
      return objects.apply((await body()).text);
  }
}

async function handleExperiments(
  experiments: FakeExperiments,
  route: string,
  body: Body,
): Promise<unknown> {
  switch (route) {
    case "GET experiments":
      return experiments.files();
    case "GET experiment":
      return experiments.poll();
    case "POST experiment":
      return experiments.start(await body());
    case "DELETE experiment":
      return experiments.finish("aborted");
    case "GET reports":
      return experiments.reports();
  }
}

async function handleFaults(
  cluster: FakeCluster,
  route: string,
  url: URL,
  body: Body,
): Promise<unknown> {
  switch (route) {
    case "POST act": {
      const action = await body();
      return (
        cluster.act(action) && {
          command: `flotilla ${action.action} ${action.target}`,
          message: `${action.target}: ${action.action}`,
        }
      );
    }
    case "POST faults": {
      const { action, targets, ...rest } = await body();
      cluster.inject({ action, targets, ...rest });
      return {
        command: `flotilla fault ${action} ${targets.join(" ")}`,
        message: `${action} ${targets.join(" – ")}`,
      };
    }
    case "DELETE faults": {
      const [, , id] = url.pathname.split("/");
      cluster.heal(id && `fault/${id}`);
      return { command: `flotilla heal ${id ?? ""}`.trim(), message: "healed" };
    }
  }
}

function sendFile(dir: string, path: string, response: ServerResponse): void {
  const file = join(dir, path === "/" ? "index.html" : path);
  if (!existsSync(`${file}.br`)) {
    response.writeHead(404).end();
    return;
  }
  response.writeHead(200, {
    "content-type": TYPES[extname(file)] ?? "",
    "content-encoding": "br",
    "content-security-policy": CSP,
  });
  response.end(readFileSync(`${file}.br`));
}

/**
 * Simulates a shell with a real process that has no terminal device, and only echoes what the
 * browser sends.
 */
function runShell(client: WebSocket): void {
  const shell = spawn("cat", { stdio: "pipe" });
  // 24-bit colors become inline style attributes, which a strict Content-Security-Policy blocks.
  client.send(Buffer.from("\x1b[38;2;20;160;90m$ \x1b[0m"));
  client.on("message", (data: Buffer, binary: boolean) => binary && shell.stdin.write(data));
  shell.stdout.on("data", (data: Buffer) => client.send(data));
  client.on("close", () => shell.kill());
}

if (import.meta.main) {
  const [controlPlanes = 3, workers = 3, podsPerWorker = 5, port = 7099, hollowNodes = 0] =
    process.argv.slice(2).map(Number);
  // There is no `await` here, because files with one at their top level can't be loaded by tests,
  // see tools/test/load-files.ts.
  void serveFake(
    "dist/dashboard",
    { controlPlanes, workers, podsPerWorker, hollowNodes },
    port,
  ).then(({ url }) => process.stdout.write(`${url}\n`));
}
