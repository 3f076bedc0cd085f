import assert from "node:assert/strict";
import { test } from "node:test";
import {
  Container,
  ContainerState,
  ContainerStatusResponse,
  ListContainersResponse,
  ListPodSandboxResponse,
} from "@flotilla/rpc/cri";
import { FakeClock } from "@flotilla/testing";
import type { CrictlDeps } from "./deps.ts";
import { ago, size } from "./output.ts";
import { runCrictl } from "./program.ts";

const clock = new FakeClock();
const secondsAgo = (seconds: number) => `${clock.now() - seconds * 1000}000000`;
const container = (letter: string, name: string, ageSeconds: number) =>
  Container.create({
    id: letter.repeat(64),
    podSandboxId: "f".repeat(64),
    metadata: { name, attempt: 2 },
    image: { image: `sha256:${"1".repeat(64)}` },
    state: ContainerState.CONTAINER_RUNNING,
    createdAt: secondsAgo(ageSeconds),
    labels: {
      "io.kubernetes.pod.name": `${name}-cp1`,
      "io.kubernetes.pod.namespace": "kube-system",
    },
  });
const ETCD = container("a", "etcd", 300);

const RESPONSES: Record<string, object> = {
  ListContainers: ListContainersResponse.create({ containers: [ETCD, container("b", "dns", 5)] }),
  ContainerStatus: ContainerStatusResponse.create({
    status: { ...ETCD, logPath: "/var/log/pods/p/etcd/2.log" },
    info: { info: '{"pid":7}' },
  }),
  ListPodSandbox: ListPodSandboxResponse.create({
    items: [
      {
        id: "f".repeat(64),
        createdAt: secondsAgo(70),
        metadata: { name: "web", namespace: "default" },
      },
    ],
  }),
  Exec: { url: "http://127.0.0.1/exec/1" },
};

async function crictl(...argv: string[]) {
  const result = { text: "", calls: [] as { endpoint: string; name: string; request: unknown }[] };
  const print = (text: unknown) => {
    result.text += text;
  };
  const deps: CrictlDeps = {
    clock,
    print,
    printErr: print,
    defaultEndpoint: () => "unix:///run/default.sock",
    async call(endpoint, method, request) {
      const name = method.path.replace(/.*\//, "");
      result.calls.push({ endpoint, name, request });
      return RESPONSES[name] as never;
    },
    streamLog: async (path, { tailLines }) => print(`${path} ${tailLines}`),
    stream: async (url) => print(url),
  };
  return { code: await runCrictl(deps, argv), ...result };
}

test("ps and pods print crictl's tables, newest first", async () => {
  assert.equal(
    (await crictl("ps")).text,
    `CONTAINER           IMAGE               CREATED             STATE               NAME                ATTEMPT             POD ID              POD                 NAMESPACE
bbbbbbbbbbbbb       1111111111111       5 seconds ago       Running             dns                 2                   fffffffffffff       dns-cp1             kube-system
aaaaaaaaaaaaa       1111111111111       5 minutes ago       Running             etcd                2                   fffffffffffff       etcd-cp1            kube-system
`,
  );
  assert.match(
    (await crictl("pods")).text,
    /^POD ID +CREATED .*\nf{13} +About a minute ago {3}Ready +web +default +0 +\(default\)\n$/,
  );
});

test("ps asks for running containers unless told otherwise, and filters by name", async () => {
  const filter = { id: "", podSandboxId: "", labelSelector: {} };
  const running = await crictl("ps", "-q", "--name", "^et");
  assert.equal(running.text, `${ETCD.id}\n`);
  assert.deepEqual(running.calls[0]?.request, {
    filter: { ...filter, state: { state: ContainerState.CONTAINER_RUNNING } },
  });
  const all = await crictl("-r", "/run/cri.sock", "ps", "-a");
  assert.deepEqual(all.calls, [
    {
      endpoint: "unix:///run/cri.sock",
      name: "ListContainers",
      request: { filter: { ...filter, state: undefined } },
    },
  ]);
});

test("inspect shows names of states, times and the runtime's info", async () => {
  const { status, info } = JSON.parse((await crictl("inspect", "a")).text);
  assert.deepEqual(
    [status.state, status.createdAt, info],
    ["CONTAINER_RUNNING", "2024-12-31T23:55:00.000Z", { pid: 7 }],
  );
});

test("logs reads the container's file, or that of its previous attempt", async () => {
  assert.equal((await crictl("logs", "a")).text, "/var/log/pods/p/etcd/2.log undefined");
  assert.equal((await crictl("logs", "-p", "--tail=3", "a")).text, "/var/log/pods/p/etcd/1.log 3");
  assert.equal((await crictl("logs", "--since=soon", "a")).code, 1);
});

test("options after the container belong to the command of exec", async () => {
  const { calls } = await crictl("exec", "-i", "a", "ls", "-t");
  assert.deepEqual(calls[0]?.request, {
    containerId: "a",
    cmd: ["ls", "-t"],
    stdin: true,
    tty: false,
    stdout: true,
    stderr: true,
  });
});

test("rm only removes a running container with --force", async () => {
  const refused = await crictl("rm", "a");
  assert.deepEqual(
    [refused.code, refused.text],
    [1, 'FATA[0000] container "a" is running, please stop it first\n'],
  );
  const names = (await crictl("rm", "-f", "a")).calls.map(({ name }) => name);
  assert.deepEqual(names, ["ContainerStatus", "StopContainer", "RemoveContainer"]);
});

test("ages and sizes are rounded as by go-units", () => {
  assert.deepEqual([500, 3_600_000, 3 * 86_400_000].map(ago), [
    "Less than a second ago",
    "About an hour ago",
    "3 days ago",
  ]);
  assert.deepEqual([size(0, 3), size(4_261_550, 3), size(320_368, 4)], ["0B", "4.26MB", "320.4kB"]);
});
