import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import {
  type ActionReply,
  applyFrame,
  type ClusterEvent,
  type ExperimentReport,
  type ExperimentRun,
  type Explanation,
  type Frame,
  listEntries,
  type Outcome,
  type Table,
  type Trace,
} from "@flotilla/recording";
import { eventually } from "@flotilla/testing";
import { WebSocket } from "ws";
import type { TestCluster } from "../../../support/cluster.ts";
import { type DashboardAccess, openDashboard } from "../../../support/dashboard-access.ts";

/**
 * Tests that the dashboard keeps reporting while the etcd leader and an API server are killed, and
 * rejects unauthenticated clients.
 */
export function dashboardSuite(cluster: TestCluster): void {
  let page: DashboardAccess;
  let socket: WebSocket;
  let table: Table = new Map();
  /** The table after each frame. */
  const snapshots: { at: number; table: Table }[] = [];
  const events: ClusterEvent[] = [];

  before(async () => {
    page = await openDashboard((await cluster.flotilla(["open", "--print"])).trim());
    socket = new WebSocket(new URL("stream", page.url).href.replace(/^http/, "ws"), {
      headers: page.headers,
    });
    socket.on("message", (data) => {
      const frame = JSON.parse(String(data)) as Frame;
      table = applyFrame(table, frame);
      events.push(...frame.events);
      snapshots.push({ at: frame.at, table });
    });
    await eventually("the first frame arrives", () => snapshots.length > 0);
  });
  after(() => socket?.close());

  const get = async <T>(path: string): Promise<T> => {
    const reply = await fetch(new URL(path, page.url), { headers: page.headers });
    assert.equal(reply.status, 200, path);
    return (await reply.json()) as T;
  };

  const post = async <T = ActionReply>(path: string, body: object): Promise<T> => {
    const reply = await fetch(new URL(path, page.url), {
      method: "POST",
      headers: page.headers,
      body: JSON.stringify(body),
    });
    assert.equal(reply.status, 200, path);
    return (await reply.json()) as T;
  };

  test("the dashboard shows the election after the etcd leader is killed, and the exit of an API server", async () => {
    const leader = await cluster.waitForLeader("etcd");
    const { components } = await cluster.status();
    const server = components.find(
      ({ name, node }) => name.startsWith("kube-apiserver-") && node !== leader.node,
    )!;

    const reply = await post("act", { action: "kill", target: "etcd-leader" });
    assert.equal(reply.command, `flotilla kill etcd-leader --name ${cluster.name}`);
    process.kill(server.pid, "SIGKILL");

    const seen = (type: string, key: string) =>
      events.some((event) => event.type === type && Object.values(event).includes(key));
    await eventually(
      "both exits are seen",
      () =>
        seen("process-exited", `process/${leader.node}/etcd`) &&
        seen("process-exited", `process/${server.node}/kube-apiserver`),
    );
    await eventually("another member leads", () =>
      events.some(
        (event) =>
          event.type === "role-changed" &&
          event.role === "leader" &&
          event.member !== `member/${leader.node}`,
      ),
    );
    await eventually(
      "both run again",
      () =>
        seen("process-started", `process/${leader.node}/etcd`) &&
        seen("process-started", `process/${server.node}/kube-apiserver`),
    );
  });

  test("the dashboard knows the port on which its links open Services", async () => {
    const port = (await cluster.status()).config?.servicesPort;
    assert.ok(port);
    await eventually(
      "it is in the cluster's entry",
      () => [...listEntries(table, "cluster")][0]?.[1].servicesPort === port,
    );
  });

  test("a request is traced from kubectl to the endpoints of its Service", async () => {
    await cluster.kubectl("-n", "kube-system", "scale", "deployment", "coredns", "--replicas=3");
    const served = await eventually("the request is seen", () =>
      events.find(
        (event) => event.type === "request" && event.verb === "patch" && event.name === "coredns",
      ),
    );
    assert.ok(served.type === "request");
    await eventually("its pod becomes an endpoint", async () => {
      const { steps } = await get<Trace>(`trace?request=${served.id}`);
      const seen = steps.map(({ what }) => what);
      return (
        [
          "received",
          "written",
          "created",
          "scheduled",
          "container-started",
          "ready",
          "endpoint",
        ] as const
      ).every((what) => seen.includes(what));
    });
    await cluster.kubectl("-n", "kube-system", "scale", "deployment", "coredns", "--replicas=2");
  });

  test("objects are created and edited in the dashboard, subject to API validation", async () => {
    const created = await post<Outcome<ActionReply>>("apply", {
      text: "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: page}\ndata: {a: b}\n---\napiVersion: v1\nkind: Secret\nmetadata: {name: page}\nstringData: {a: b}\n",
    });
    assert.deepEqual(created, {
      done: {
        command: "kubectl apply --server-side -f FILE",
        message: "configmap/page applied, secret/page applied",
      },
    });

    const yaml = async (type: string) => {
      const found = await get<Outcome<string>>(`yaml?type=${type}&namespace=default&name=page`);
      assert.ok("done" in found);
      return found.done;
    };
    assert.match(await yaml("v1/secrets"), /\n {2}a: 1 bytes\n/);

    const before = await yaml("v1/configmaps");
    const edit = (text: string) => post<Outcome<ActionReply>>("edit", { before, text });
    const refused = await edit(before.replace("a: b", "a/b: c"));
    assert.ok(
      "problem" in refused && /a valid config key must consist of/.test(refused.problem.message),
    );

    await cluster.kubectl("label", "configmap", "page", "team=b");
    const conflict = await edit(before.replace("a: b", "a: c"));
    assert.ok("problem" in conflict);
    assert.deepEqual(conflict.problem.causes, [{ field: "metadata.labels.team", message: '"b"' }]);

    await post("edit", conflict.problem.merged!);
    const { data, metadata } = await cluster.json("get", "configmap", "page");
    assert.deepEqual([data, metadata.labels], [{ a: "c" }, { team: "b" }]);

    const found = await get<Explanation[]>("why?type=v1/configmaps&namespace=default&name=page");
    const writers = found.flatMap(({ evidence }) =>
      evidence.filter(({ kind }) => kind === "manager").map(({ name }) => name),
    );
    assert.ok(
      writers.includes("kubectl-label"),
      `the page explains who has written the object, not ${writers}`,
    );
    await cluster.fastKubectl("delete", "configmap/page", "secret/page");
  });

  test("an experiment started in the dashboard gets a verdict and a report", async () => {
    assert.match(
      (await post("experiment", { file: "kubelet-killed.yaml" })).command,
      /^flotilla chaos run examples\/chaos\/kubelet-killed\.yaml/,
    );
    await eventually(
      "it has ended",
      async () => (await get<ExperimentRun>("experiment")).running === undefined,
      600_000,
    );
    const { text, view } = await get<ExperimentRun>("experiment");
    assert.match(view?.html ?? "", /<h1.*kubelet@worker1 was killed/s);
    assert.match(
      text,
      /killed kubelet-worker1.*^(PASSED: |FAILED: |INCONCLUSIVE: the host was too busy)/ms,
    );
    const [report] = await get<ExperimentReport[]>("reports");
    const reply = await fetch(new URL(`report?page=${report!.page}`, page.url), {
      headers: page.headers,
    });
    assert.match(await reply.text(), /<title>kubelet-killed: /);
  });

  test("replayed history matches what was streamed live", async () => {
    for (const fraction of [0.1, 0.4, 0.7, 0.95]) {
      const { at, table } = snapshots[Math.floor(snapshots.length * fraction)]!;
      const { entries } = await get<Frame>(`table?at=${at}`);
      assert.deepEqual(entries, Object.fromEntries(table), `the table at ${at}`);
    }
  });

  test("the dashboard rejects requests without the token, and cross-origin requests even with it", async () => {
    const stream = new URL("stream", page.url);
    assert.equal((await fetch(stream)).status, 401);
    const foreign = { ...page.headers, origin: "http://127.0.0.1:30080" };
    assert.equal((await fetch(new URL("table", page.url), { headers: foreign })).status, 403);
    const refused = new WebSocket(stream.href.replace(/^http/, "ws"), { headers: foreign });
    refused.on("error", () => {});
    assert.equal(
      await new Promise((resolve) =>
        refused.on("unexpected-response", (_request, { statusCode }) => resolve(statusCode)),
      ),
      403,
    );
  });
}
