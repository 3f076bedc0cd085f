// Requires: linux
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { after, before, test } from "node:test";
import {
  Nodes,
  PersistentVolumeClaims,
  PersistentVolumes,
  Pods,
  type SubjectAccessReview,
  type TokenReview,
} from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { createCa, issue } from "@flotilla/pki";
import { readStat } from "@flotilla/process/proc.ts";
import * as cri from "@flotilla/rpc/cri";
import { eventually } from "@flotilla/testing";
import { WebSocket, WebSocketServer } from "ws";
import { makePodWithClaim, NODE, startHarness } from "../testing/harness.ts";

const env = { nowMs: Date.now(), random: seededRandom(3) };
const issuer = createCa("kubernetes", env);
const serving = issue(
  issuer,
  { subject: { commonName: NODE }, altNames: ["localhost"], usages: ["server"] },
  env,
);
const untrustedCa = createCa("somebody else", env);

let h: Awaited<ReturnType<typeof startHarness>>;
/** All SubjectAccessReviews that the API server got, as "verb subresource". */
const reviews: string[] = [];

const certificate = (commonName: string, organizations: string[], by = issuer) => {
  const { cert, key } = issue(
    by,
    { subject: { commonName, organizations }, usages: ["client"] },
    env,
  );
  return { cert, key };
};
const ADMIN = certificate("admin", ["system:masters"]);
const bearer = (token: string): RequestOptions => ({
  headers: { authorization: `Bearer ${token}` },
});

before(async () => {
  const authentication = { anonymous: false, webhook: { enabled: true, cacheTTLMs: 60_000 } };
  const authorization = { mode: "Webhook" as const, authorizedTTLMs: 60_000, unauthorizedTTLMs: 0 };
  const tls = { ...serving, clientCA: issuer.cert };
  const server = {
    address: "127.0.0.1",
    port: 0,
    healthzAddress: "127.0.0.1",
    healthzPort: 0,
    authentication,
    authorization,
    tls,
  };
  h = await startHarness({ config: { server, enableSystemLogQuery: true } });

  h.api.react("create", "tokenreviews", ({ body }: { body?: TokenReview }) => {
    const known = body!.spec.token === "prometheus";
    return {
      ...body,
      status: known
        ? { authenticated: true, user: { username: "prometheus", groups: ["may read metrics"] } }
        : {},
    };
  });
  h.api.react("create", "subjectaccessreviews", ({ body }: { body?: SubjectAccessReview }) => {
    const { user, groups, resourceAttributes } = body!.spec;
    reviews.push(`${user} ${resourceAttributes!.verb} ${resourceAttributes!.subresource}`);
    const allowed =
      groups!.includes("system:masters") ||
      groups!.includes(`may read ${resourceAttributes!.subresource}`);
    return { ...body, status: { allowed } };
  });

  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });

  const metadata = { name: "data", namespace: "default", uid: "c" };
  const claimRef = { name: "data", namespace: "default", uid: "c" };
  h.api.seed(PersistentVolumeClaims, {
    metadata,
    spec: { volumeName: "v" },
    status: { phase: "Bound" },
  });
  h.api.seed(PersistentVolumes, {
    metadata: { name: "v" },
    spec: { hostPath: { path: h.root }, claimRef },
  });

  await h.api.create(Pods, makePodWithClaim("web", "data"));
  await eventually("Running", () => h.pod("web")?.status?.phase === "Running");

  const { logPath } = await h.runtime.containerStatus(h.runtime.byName("app")!.id);
  mkdirSync(dirname(logPath), { recursive: true });
  writeFileSync(logPath, "2025-01-01T00:00:00Z stdout F one\n2025-01-01T00:00:01Z stderr F two\n");
});
after(() => h.stop());

async function get(
  path: string,
  options: RequestOptions = ADMIN,
): Promise<[code: number, body: string]> {
  const request = httpsRequest({
    host: "localhost",
    port: h.kubelet.port,
    path,
    ca: issuer.cert,
    agent: false,
    ...options,
  });
  request.end();
  const [response] = (await once(request, "response")) as [IncomingMessage];
  let body = "";
  for await (const chunk of response) body += chunk;
  return [response.statusCode!, body];
}

test("clients must authenticate, and the API server authorizes them", async () => {
  assert.deepEqual(await get("/healthz", {}), [401, "Unauthorized"]);
  assert.deepEqual(await get("/healthz", bearer("guessed")), [401, "Unauthorized"]);
  assert.deepEqual(await get("/healthz", certificate("admin", ["system:masters"], untrustedCa)), [
    401,
    "Unauthorized",
  ]);
  assert.deepEqual(await get("/healthz"), [200, "ok"]);
  assert.equal((await get("/metrics/cadvisor", bearer("prometheus")))[0], 200);
  const other = certificate("system:node:n2", ["system:nodes"]);
  const forbidden =
    "Forbidden (user=system:node:n2, verb=get, resource=nodes, subresource(s)=[pods proxy])";
  assert.deepEqual(await get("/pods", other), [403, forbidden]);
  assert.deepEqual(reviews.slice(-2), ["system:node:n2 get pods", "system:node:n2 get proxy"]);
});

test("a role can allow each endpoint separately, and nodes/proxy also covers those that had no subresource in older versions", async () => {
  const codes = async (subresource: string) => {
    const reader = certificate("reader", [`may read ${subresource}`]);
    const paths = ["/pods", "/healthz", "/configz", "/metrics"];
    return Promise.all(paths.map(async (path) => (await get(path, reader))[0]));
  };
  assert.deepEqual(await codes("pods"), [200, 403, 403, 403]);
  assert.deepEqual(await codes("healthz"), [403, 200, 403, 403]);
  assert.deepEqual(await codes("configz"), [403, 403, 200, 403]);
  assert.deepEqual(await codes("proxy"), [200, 200, 200, 403]);
});

test("the API server's authorization decisions are cached", async () => {
  await get("/metrics", bearer("prometheus"));
  const requested = reviews.length;
  assert.equal((await get("/metrics/probes", bearer("prometheus")))[0], 200);
  assert.equal(reviews.length, requested);
});

test("logs can be read with all options, and errors have upstream's messages", async () => {
  const table: [path: string, code: number, body: string][] = [
    ["default/web/app", 200, "one\ntwo\n"],
    ["default/web/app?tailLines=1&timestamps=true", 200, "2025-01-01T00:00:01Z two\n"],
    ["default/web/app?stream=Stdout", 200, "one\n"],
    ["default/web/app?tail=all&limitBytes=2", 200, "on"],
    ["default/web/app?sinceTime=2025-01-01T00:00:01Z", 200, "two\n"],
    ["default/web/app?tailLines=many", 400, '{"message": "Unable to decode query."}'],
    ["default/web/app?limitBytes=0", 422, '{"message": "Invalid request."}'],
    [
      "default/web/app?previous=true",
      400,
      'previous terminated container "app" in pod "web" not found',
    ],
    ["default/web/nope", 404, 'container "nope" not found in pod "web"'],
    ["default/nope/app", 404, "pod does not exist"],
  ];
  for (const [path, code, body] of table) {
    assert.deepEqual(await get(`/containerLogs/${path}`), [code, body], path);
  }
});

test("the other endpoints serve pods, configuration and logs", async () => {
  const [, pods] = await get("/pods");
  const [pod] = JSON.parse(pods).items;
  assert.deepEqual([pod.metadata.name, pod.status.phase], ["web", "Running"]);
  const [running] = JSON.parse((await get("/runningpods/"))[1]).items;
  assert.deepEqual([running.metadata.name, running.spec.containers[0].name], ["web", "app"]);
  assert.equal(JSON.parse((await get("/configz"))[1]).kubeletconfig.authorization.mode, "Webhook");
  assert.match(
    (await get("/statusz"))[1],
    /\nkubelet statusz\n(.*\n)*Paths: .* \/pods .*\/statusz/,
  );
  assert.match((await get("/logs/"))[1], /<a href="logs\/">/);
  assert.equal((await get("/logs/..%2f..%2f..%2fetc/passwd"))[0], 404);
  assert.equal((await get("/nope"))[0], 404);
  assert.equal((await get("/run/default/web/app?cmd=ls"))[0], 405);
  assert.deepEqual(await get("/run/default/web/app?cmd=ls", { ...ADMIN, method: "POST" }), [
    200,
    "out",
  ]);
  assert.equal((await get("/exec/default/web/app?command=ls&output=1"))[0], 400);
});

test("queries return the logs of the node's services, if the kubelet allows it", async () => {
  const lines = [1, 2, 3].map(
    (second) => `{"time":"2025-01-01T00:00:0${second}.5Z","msg":"sync ${second}"}\n`,
  );
  writeFileSync(join(h.root, "kubelet.log"), lines.join(""));
  const queryLogs = (query: string) => get(`/logs/?${query}`);

  assert.deepEqual(await queryLogs("query=kubelet"), [200, lines.join("")]);
  assert.deepEqual(await queryLogs("query=kubelet&tailLines=1&untilTime=2025-01-01T00:00:03Z"), [
    200,
    lines[1],
  ]);
  assert.deepEqual(
    await queryLogs("query=kubelet&pattern=sync.[13]&sinceTime=2025-01-01T00:00:02Z"),
    [200, lines[2]],
  );
  assert.deepEqual(await queryLogs("query=/kubelet.log"), [200, lines.join("")]);

  assert.deepEqual(await queryLogs("query=nothing"), [200, "\nlog not found for nothing\n"]);
  assert.deepEqual(await queryLogs("query=/../../etc/passwd"), [
    200,
    "\nlog not found for /../../etc/passwd\n",
  ]);
  assert.deepEqual(await queryLogs("tailLines=3"), [
    400,
    "query: Required value: cannot be empty with options",
  ]);
  assert.deepEqual(await queryLogs("query=a%20b"), [
    400,
    'query: Invalid value: "a b": input contains unsupported characters',
  ]);
});

test("metrics have the names that dashboards expect", async () => {
  const container = h.runtime.byName("app")!;
  const stats = (cpuNs: number) =>
    cri.ContainerStats.create({
      attributes: { id: container.id, labels: container.config.labels, metadata: { name: "app" } },
      cpu: { usageCoreNanoSeconds: { value: cpuNs } },
      memory: { workingSetBytes: { value: 4096 } },
    });

  h.runtime.stats = [stats(1e9)];
  await get("/stats/summary");
  h.runtime.stats = [stats(3e9)];
  const summary = JSON.parse((await get("/stats/summary?only_cpu_and_memory=true"))[1]);
  assert.ok(summary.node.cpu.usageNanoCores > 0);
  assert.deepEqual(summary.pods[0].podRef, {
    name: "web",
    namespace: "default",
    uid: h.pod("web")!.metadata.uid,
  });
  assert.equal(summary.pods[0].containers[0].memory.workingSetBytes, 4096);

  const [, resource] = await get("/metrics/resource");
  assert.match(
    resource,
    /^container_cpu_usage_seconds_total\{container="app",namespace="default",pod="web"\} 3 \d+$/m,
  );
  assert.match(resource, /^node_memory_working_set_bytes 4096 \d+$/m);

  const [, cadvisor] = await get("/metrics/cadvisor");
  assert.match(
    cadvisor,
    /^container_cpu_usage_seconds_total\{container="app",.*image="app:v1",.*namespace="default",pod="web",cpu="total"\} 3 \d+$/m,
  );

  const [, own] = await get("/metrics");
  assert.match(own, /^kubelet_running_pods 1$/m);
  assert.match(own, /^kubelet_pod_start_duration_seconds_count 1$/m);
  assert.match(own, /^kubelet_started_pods_total 1$/m);
  assert.match(own, /^kubelet_pod_worker_duration_seconds_count\{operation_type="create"\} 1$/m);
  assert.match(own, /^volume_manager_total_volumes\{.*state="actual_state_of_world"\} 1$/m);
  assert.match(own, /^kubelet_started_containers_total{container_type="container"} \d+$/m);
  assert.match(
    own,
    /^kubelet_volume_stats_capacity_bytes\{namespace="default",persistentvolumeclaim="data"\} [1-9]\d+$/m,
  );
  assert.match(own, /^kubelet_runtime_operations_total\{operation_type="create_container"\} 1$/m);
  assert.match(
    own,
    /^kubelet_http_requests_total\{long_running="false",method="GET",path="containerLogs",server_type="readwrite"\} \d+$/m,
  );
});

test("the summary has the kubelet, the runtime and all pods as system containers", async () => {
  type Shown = {
    name: string;
    cpu: { usageCoreNanoSeconds: number };
    memory: { rssBytes: number };
  };
  const shown = async (): Promise<Shown[]> =>
    JSON.parse((await get("/stats/summary"))[1]).node.systemContainers;
  const names = async () => (await shown()).map(({ name }) => name);
  assert.deepEqual(await names(), ["kubelet", "pods"]);
  h.runtime.process = readStat(process.ppid);
  assert.deepEqual(await names(), ["kubelet", "runtime", "pods"]);
  h.runtime.process = { pid: process.ppid, startTicks: "1" };
  assert.deepEqual(await names(), ["kubelet", "pods"], "the PID belongs to another process");
  const [kubelet] = await shown();
  assert.ok(kubelet!.cpu.usageCoreNanoSeconds > 0);
  assert.ok(Math.abs(kubelet!.memory.rssBytes / process.memoryUsage.rss() - 1) < 0.5);
});

test("exec, attach and port-forward are passed on to the runtime, also on the older paths", async () => {
  const runtime = createServer();
  const sockets = new WebSocketServer({
    server: runtime,
    handleProtocols: (offered) => [...offered][0]!,
  });
  sockets.on("connection", (socket) =>
    socket.on("message", (data: Buffer) => socket.send(`${data}!`, () => socket.close())),
  );
  await new Promise<void>((resolve) => runtime.listen(0, "127.0.0.1", resolve));
  h.runtime.streamUrl = `http://127.0.0.1:${(runtime.address() as AddressInfo).port}/token`;

  const { uid } = h.pod("web")!.metadata;
  const paths = [
    "exec/default/web/app?command=cat&input=1",
    `attach/default/web/${uid}/app?output=1`,
    "portForward/default/web?port=80",
  ];
  for (const path of paths) {
    const socket = new WebSocket(
      `wss://localhost:${h.kubelet.port}/${path}`,
      ["v4.channel.k8s.io"],
      { ca: issuer.cert, ...ADMIN },
    );
    await once(socket, "open");
    socket.send("hello");
    const [reply] = await once(socket, "message");
    assert.equal(String(reply), "hello!");
    await once(socket, "close");
  }

  const refused = async (path: string): Promise<string> => {
    const socket = new WebSocket(`wss://localhost:${h.kubelet.port}/${path}`, {
      ca: issuer.cert,
      ...ADMIN,
    });
    socket.on("error", () => {});
    const [, response] = (await once(socket, "unexpected-response")) as [unknown, IncomingMessage];
    let text = "";
    for await (const chunk of response) text += chunk;
    return `${response.statusCode} ${text}`;
  };

  assert.equal(
    await refused("exec/default/web/nope?command=ls&output=1"),
    '500 container not found ("nope")',
  );
  assert.equal(
    await refused("exec/default/web/other-uid/app?command=ls&output=1"),
    "404 pod does not exist",
  );
  assert.equal(
    await refused("exec/default/web/app?command=ls"),
    "400 you must specify at least 1 of stdin, stdout, stderr",
  );
  assert.equal(await refused("portForward/default/web"), '400 query parameter "port" is required');

  sockets.close();
  runtime.close();
});
