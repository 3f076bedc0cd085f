import assert from "node:assert/strict";
import { test } from "node:test";
import { flushAllMicrotasks } from "@flotilla/etcd/virtual";
import { type FromWorker, listEntries, type ToWorker } from "@flotilla/recording";
import { LoggingSimulator } from "../nodes/logs.ts";
import { etcdLeader } from "../nodes/targets.ts";
import { DEPLOYMENT } from "../testing/deployment.ts";
import { routeHandlers } from "./handlers.ts";
import { serve } from "./messages.ts";
import { PageDesktop } from "./page-desktop.ts";
import { Playground } from "./playground.ts";
import { streamTo } from "./stream.ts";
import { openTerminal } from "./terminal.ts";

const STEP_MS = 100;
const TERMINAL = -1;

/** A cluster with a dashboard client. Time only advances while a test waits. */
function setUp() {
  const simulator = new LoggingSimulator(1, undefined, flushAllMicrotasks, Date.UTC(2026, 0, 1));
  const playground = new Playground(simulator);
  const handlers = new Map<number, (response: Extract<FromWorker, { kind: "answer" }>) => void>();
  let screen = "";

  const sockets: Parameters<typeof serve>[0]["sockets"] = {
    stream: (socket) => streamTo(socket, playground.observation, async () => {}),
    terminal: (socket, query) =>
      openTerminal(playground, new PageDesktop(() => {}, undefined), socket, query),
  };
  const receive = serve({ handlers: routeHandlers(playground, () => 1), sockets }, (message) => {
    if (message.kind === "answer") {
      handlers.get(message.id)!(message);
    } else if (message.kind === "text" && message.id === TERMINAL) {
      screen += message.text;
    }
  });

  /** Types into a terminal, and waits until it shows something. */
  const type = async (text: string, shown: RegExp) => {
    screen = "";
    receive({ kind: "typed", id: TERMINAL, text });
    await until(`${text} shows ${shown}`, () => shown.test(screen));
  };

  receive({ kind: "open", id: 0, path: "stream" });
  playground.start();

  const until = async (what: string, condition: () => boolean, limitMs = 30_000) => {
    for (let waitedMs = 0; !condition(); waitedMs += STEP_MS) {
      assert.ok(waitedMs < limitMs, `${what}: not after ${limitMs} ms`);
      await simulator.run(STEP_MS, () => {});
    }
  };

  const request = async (method: string, path: string, body?: unknown) => {
    let response: Extract<FromWorker, { kind: "answer" }> | undefined;
    const request: ToWorker = {
      kind: "request",
      id: handlers.size + 1,
      method,
      path,
      ...(body ? { body: JSON.stringify(body) } : {}),
    };
    handlers.set(request.id, (found) => (response = found));
    receive(request);
    await until(`${method} ${path} is answered`, () => response !== undefined);
    return {
      status: response!.status,
      body:
        response!.headers["content-type"] === "application/json"
          ? JSON.parse(response!.text)
          : response!.text,
    };
  };

  const entries = <T extends Parameters<typeof listEntries>[1]>(type: T) =>
    [...listEntries(playground.observation.live.table, type)].map(([, entry]) => entry);
  const ready = () =>
    until("all nodes are ready", () => entries("node").filter((node) => node.ready).length === 6);

  return {
    playground,
    until,
    request,
    entries,
    ready,
    type,
    openTerminal: () =>
      receive({ kind: "open", id: TERMINAL, path: "terminal?columns=80&rows=24" }),
  };
}

test("a killed etcd leader is replaced, and its member rejoins", async () => {
  const { playground, until, request, entries, ready } = setUp();
  await ready();
  await until(
    "the page shows that it runs",
    () => entries("cluster")[0]?.state === "running" && entries("cluster")[0]!.unknown.length === 0,
  );
  const before = etcdLeader(playground.cluster)!;
  const { body } = await request("POST", "act", { action: "kill", target: "etcd-leader" });
  assert.match(body.message, new RegExp(`^killed etcd-${before} `));
  await until(
    "another member leads",
    () => ![undefined, before].includes(etcdLeader(playground.cluster)),
    5000,
  );
  await until(
    "all members answer",
    () => entries("member").every(({ role }) => role !== "unreachable"),
    5000,
  );
});

test("the dashboard creates a Deployment, and its pods run", async () => {
  const { until, request, entries, ready } = setUp();
  await ready();
  const { body } = await request("POST", "apply", { text: DEPLOYMENT });
  assert.deepEqual(body, {
    done: {
      command: "kubectl apply --server-side -f FILE",
      message: "deployment.apps/web applied",
    },
  });
  await until(
    "three pods run",
    () => entries("pod").filter(({ status, ready }) => status === "Running" && ready).length === 3,
  );
  const list = await request("GET", "list?type=v1/pods&namespace=default");
  assert.equal(list.body.done.rows.length, 3);
});

test("while a control plane node is partitioned, requests go to another one, and the dashboard sees their effects", async () => {
  const { until, request, entries, ready } = setUp();
  await ready();
  for (const other of ["cp2", "cp3"]) {
    await request("POST", "faults", {
      action: "partition",
      targets: ["cp1", other],
      durationMs: 600_000,
    });
  }
  const { body } = await request("POST", "apply", { text: DEPLOYMENT });
  assert.ok(body.done, JSON.stringify(body));
  await until("the page shows the Deployment", () => entries("workload").length === 1, 10_000);
  await until(
    "the page knows everything",
    () => entries("cluster")[0]!.unknown.length === 0,
    10_000,
  );
});

test("a terminal runs kubectl", async () => {
  const { type, openTerminal, ready } = setUp();
  await ready();
  openTerminal();
  await type("kubectl get nodes\r", /worker3 +Ready +worker .*\$ $/s);
  await type(`cat > web.yaml\r${DEPLOYMENT.replaceAll("\n", "\r")}\x04`, /\$ $/);
  await type("kubectl apply -f web.yaml\r", /deployment\.apps\/web created\r\n.*\$ $/s);
  await type("kubectl get pods -w\r", /web-\w+-\w+ +1\/1 +Running/);
  await type("\x03", /\^C\r\n.*\$ $/s);
  await type("kubectl get nothing\r", /the server doesn't have a resource type "nothing"/);
});
