// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { parseCriLine } from "@flotilla/cri";
import { ContainerState, PodSandboxState } from "@flotilla/cri/messages.ts";
import {
  getContainerStatus,
  openStream,
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
  waitForExit,
} from "@flotilla/cri/testing/runtime.ts";
import { startRegistry } from "@flotilla/oci/testing/registry.ts";
import { eventually } from "@flotilla/testing";
import { getProgram } from "@flotilla/testing/programs.ts";

const MAIN = getProgram("container-runtime");
const skip = skipReason("root", "busybox");
let runtime: TestRuntime;

before(async () => {
  if (!skip) runtime = await startRuntime(MAIN, { isolated: false, subnet: "10.251.1.0/24" });
});
after(async () => runtime?.stop());

const host = () => runPod(runtime, podConfig(runtime, {}, true));
const readLog = (pod: { config: { logDirectory: string } }, name = "c1") =>
  readFileSync(join(pod.config.logDirectory, name, "0.log"), "utf8");
const contents = (log: string, stream: string) =>
  log
    .split("\n")
    .map(parseCriLine)
    .filter((l) => l?.stream === stream)
    .map((l) => l!.content);
const image = { image: { image: "host:v1" } };

test("a host-network container runs on the node's file system, and its exit code is reported", {
  skip,
}, async () => {
  const pod = await host();
  const id = await pod.run({
    ...image,
    command: ["/bin/sh", "-c", 'echo "out $A"; echo err >&2; exit 7'],
    envs: [{ key: "A", value: "it's" }],
  });
  const status = await waitForExit(runtime, id);
  assert.equal(status.exitCode, 7);
  assert.equal(status.reason, "Error");
  assert.ok(
    BigInt(status.finishedAt) >= BigInt(status.startedAt) &&
      BigInt(status.startedAt) >= BigInt(status.createdAt),
  );
  assert.deepEqual(contents(readLog(pod), "stdout"), ["out it's"]);
  assert.deepEqual(contents(readLog(pod), "stderr"), ["err"]);
});

test("a missing executable is rejected before anything runs, with the usual message", {
  skip,
}, async () => {
  const pod = await host();
  await assert.rejects(
    pod.run({ ...image, command: ["no-such-program"] }),
    /exec: "no-such-program": executable file not found in \$PATH/,
  );
  const [container] = (await runtime.call("listContainers", { filter: { podSandboxId: pod.id } }))
    .containers;
  const status = await getContainerStatus(runtime, container.id);
  assert.equal(status.state, ContainerState.CONTAINER_EXITED);
  assert.equal(status.exitCode, 128);
  assert.equal(status.reason, "StartError");
  assert.equal(readFileSync(status.logPath, "utf8"), "");
});

test("a container that can't start doesn't leak its stdin", { skip }, async () => {
  const pid = readFileSync(join(runtime.dir, "root/pid"), "utf8").trim();
  const descriptors = () => readdirSync(`/proc/${pid}/fd`).length;
  const pod = await host();
  const fail = () =>
    assert.rejects(
      pod.run({ ...image, command: ["no-such-program"], stdin: true }),
      /executable file not found/,
    );
  await fail();
  const before = descriptors();
  for (let i = 0; i < 8; i++) await fail();
  assert.ok(descriptors() < before + 4, `${before} descriptors have become ${descriptors()}`);
});

test("a container gets SIGTERM, then SIGKILL after the timeout, and none of its processes survives", {
  skip,
}, async () => {
  const pod = await host();
  const handlesSigterm = await pod.run({
    ...image,
    command: ["sh", "-c", "trap 'exit 3' TERM; echo ready; while :; do sleep 0.02; done"],
  });
  await eventually(
    "the trap is set",
    async () =>
      existsSync(join(pod.config.logDirectory, "c1/0.log")) && readLog(pod).includes("ready"),
  );
  await runtime.call("stopContainer", { containerId: handlesSigterm, timeout: 10 });
  assert.equal((await getContainerStatus(runtime, handlesSigterm)).exitCode, 3);

  const marker = join(runtime.dir, "child-pid");
  const ignoresSigterm = await pod.run({
    ...image,
    command: [
      "sh",
      "-c",
      `trap '' TERM; setsid sleep 1000 & echo $! > ${marker}; while :; do sleep 0.02; done`,
    ],
  });
  const child = await eventually(
    "the child is there",
    async () => existsSync(marker) && readFileSync(marker, "utf8").trim(),
  );

  await runtime.call("stopContainer", { containerId: ignoresSigterm, timeout: 1 });
  assert.equal((await getContainerStatus(runtime, ignoresSigterm)).exitCode, 137);
  await eventually(
    "the child has exited",
    async () =>
      !existsSync(`/proc/${child}`) || /\) Z /.test(readFileSync(`/proc/${child}/stat`, "utf8")),
  );
});

test("containers keep running across a runtime restart, and no log line is lost or duplicated", {
  skip,
}, async () => {
  const pod = await host();
  const stop = join(runtime.dir, "stop-lines");
  const script = `i=0; while [ ! -e ${stop} ]; do echo line $i; i=$((i+1)); sleep 0.01; done; echo $i; exit 5`;
  const id = await pod.run({ ...image, command: ["sh", "-c", script] });
  const before = (await runtime.call("containerStatus", { containerId: id, verbose: true })).info
    .info;
  await runtime.restart();
  assert.equal(
    (await runtime.call("containerStatus", { containerId: id, verbose: true })).info.info,
    before,
  );
  await eventually(
    "the container keeps logging",
    () => contents(readLog(pod), "stdout").length > 10,
  );
  writeFileSync(stop, "");
  const status = await waitForExit(runtime, id);
  assert.equal(status.exitCode, 5);
  const lines = contents(readLog(pod), "stdout");
  const count = Number(lines.pop());
  assert.ok(count > 10);
  assert.deepEqual(
    lines,
    Array.from({ length: count }, (_, i) => `line ${i}`),
  );
});

test("the exit code of a container that exited while the runtime was down is reported", {
  skip,
}, async () => {
  const pod = await host();
  const id = await pod.run({ ...image, command: ["sh", "-c", "sleep 0.3; echo last; exit 9"] });
  await runtime.restart();
  await new Promise((resolve) => setTimeout(resolve, 400));
  const status = await waitForExit(runtime, id);
  assert.equal(status.exitCode, 9);
  assert.deepEqual(contents(readLog(pod), "stdout"), ["last"]);
});

test("a container whose process is killed by SIGKILL has the exit code 137", { skip }, async () => {
  const pod = await host();
  const id = await pod.run({ ...image, command: ["sleep", "1000"] });
  const { pid } = JSON.parse(
    (await runtime.call("containerStatus", { containerId: id, verbose: true })).info.info,
  );
  assert.match(readFileSync(`/proc/${pid}/cmdline`, "utf8"), /^sleep\0/);
  process.kill(pid, "SIGKILL");
  assert.equal((await waitForExit(runtime, id)).exitCode, 137);
});

test("exec over a WebSocket carries stdout, stderr, the exit code, and EOF on stdin (v5)", {
  skip,
}, async () => {
  const pod = await host();
  const id = await pod.run({ ...image, command: ["sleep", "1000"] });
  const { url } = await runtime.call("exec", {
    containerId: id,
    cmd: ["sh", "-c", "cat; echo e >&2; exit 4"],
    stdin: true,
    stdout: true,
    stderr: true,
  });
  const stream = await openStream(url);
  stream.send(0, "to stdin\n");
  stream.send(255, Uint8Array.of(0));
  await stream.closed;
  assert.equal(stream.text(1), "to stdin\n");
  assert.equal(stream.text(2), "e\n");
  assert.equal(stream.status().reason, "NonZeroExitCode");
  assert.deepEqual(stream.status().details.causes, [{ reason: "ExitCode", message: "4" }]);
  await assert.rejects(openStream(url), /404/, "a URL works once");
});

test("the terminal of an exec can be resized", { skip }, async () => {
  const pod = await host();
  const id = await pod.run({ ...image, command: ["sleep", "1000"] });
  const { url } = await runtime.call("exec", {
    containerId: id,
    cmd: ["sh"],
    stdin: true,
    stdout: true,
    tty: true,
  });
  const stream = await openStream(url);
  stream.send(4, JSON.stringify({ Width: 91, Height: 17 }));
  await eventually("the size is set", async () => {
    stream.send(0, "stty size\r");
    await new Promise((resolve) => setTimeout(resolve, 100));
    return /17 91/.test(stream.text(1));
  });
  stream.send(0, "exit 6\r");
  await stream.closed;
  assert.deepEqual(stream.status().details.causes, [{ reason: "ExitCode", message: "6" }]);
});

test("exec transfers two megabytes without a loss", { skip }, async () => {
  const pod = await host();
  const id = await pod.run({ ...image, command: ["sleep", "1000"] });
  const { url } = await runtime.call("exec", {
    containerId: id,
    cmd: ["head", "-c", "2097152", "/dev/zero"],
    stdout: true,
  });
  const stream = await openStream(url, "v4.channel.k8s.io");
  await stream.closed;
  assert.equal(stream.bytes(1).length, 2097152);
  assert.equal(stream.status().status, "Success");
});

test("attach carries input and new output, and with stdinOnce stdin is closed with the client", {
  skip,
}, async () => {
  const pod = await host();
  const id = await pod.run({
    ...image,
    command: ["sh", "-c", "while read line; do echo got $line; done; echo end"],
    stdin: true,
    stdinOnce: true,
  });
  const { url } = await runtime.call("attach", {
    containerId: id,
    stdin: true,
    stdout: true,
    stderr: true,
  });
  const stream = await openStream(url);
  stream.send(0, "one\n");
  await eventually("the answer", async () => stream.text(1).includes("got one"));
  stream.send(255, Uint8Array.of(0));
  await stream.closed;
  assert.equal(stream.text(1), "got one\nend\n");
  assert.equal((await waitForExit(runtime, id)).exitCode, 0);
});

test("without stdinOnce, closing stdin detaches the client, and the next one can continue", {
  skip,
}, async () => {
  const pod = await host();
  const id = await pod.run({
    ...image,
    command: ["sh", "-c", "while read line; do echo got $line; done"],
    stdin: true,
  });
  for (const word of ["one", "two"]) {
    const stream = await openStream(
      (await runtime.call("attach", { containerId: id, stdin: true, stdout: true })).url,
    );
    stream.send(0, `${word}\n`);
    await eventually("the answer", async () => stream.text(1).includes(`got ${word}`));
    if (word === "two") break;
    stream.send(255, Uint8Array.of(0));
    await stream.closed;
  }
});

test("a container can have its own terminal", { skip }, async () => {
  const pod = await host();
  const id = await pod.run({
    ...image,
    command: ["sh", "-c", "tty; [ -t 2 ] && echo an error >&2; exit 2"],
    tty: true,
  });
  assert.equal((await waitForExit(runtime, id)).exitCode, 2);
  const [name, error] = contents(readLog(pod), "stdout");
  assert.match(name!, /^\/dev\/pts\/\d+/);
  assert.match(error!, /^an error/, "stderr is the terminal, too");
});

test("port-forward transfers data in both directions, after the port's number on both channels", {
  skip,
}, async () => {
  const { createServer } = await import("node:net");
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket)).listen(
    0,
    "127.0.0.1",
  );
  await new Promise((resolve) => server.once("listening", resolve));
  const { port } = server.address() as { port: number };
  const pod = await host();
  const { url } = await runtime.call("portForward", { podSandboxId: pod.id, port: [port] });
  const stream = await openStream(url);
  stream.send(0, "echo me");
  await eventually("the echo", async () => stream.text(0).endsWith("echo me"));
  stream.send(255, Uint8Array.of(0));
  await stream.closed;
  assert.equal(stream.bytes(0).readUInt16LE(0), port);
  assert.equal(stream.bytes(1).readUInt16LE(0), port);
  server.close();
});

test("ExecSync returns output and exit code, and times out", { skip }, async () => {
  const pod = await host();
  const containerId = await pod.run({ ...image, command: ["sleep", "1000"] });
  const done = await runtime.call("execSync", {
    containerId,
    cmd: ["sh", "-c", "echo o; echo e >&2; exit 3"],
    timeout: 60,
  });
  assert.deepEqual(
    [done.stdout.toString(), done.stderr.toString(), done.exitCode],
    ["o\n", "e\n", 3],
  );
  await assert.rejects(
    runtime.call("execSync", { containerId, cmd: ["sleep", "60"], timeout: 1 }),
    { code: 4 },
  );
});

test("an image that doesn't exist in the registry is rejected with containerd's message", {
  skip,
}, async () => {
  const registry = await startRegistry();
  const name = `${registry.host}/nope`;
  assert.equal((await runtime.image("imageStatus", { image: { image: name } })).image, undefined);
  const expected = `failed to pull and unpack image "${name}:latest": failed to resolve reference "${name}:latest": ${name}:latest: not found`;
  await assert.rejects(runtime.image("pullImage", { image: { image: name } }), {
    code: 5,
    details: expected,
  });
  registry.close();
  const { image } = await runtime.image("imageStatus", {
    image: { image: "docker.io/library/busybox" },
  });
  assert.deepEqual(image.repoTags, ["busybox:latest"]);
  assert.ok(image.size > 100_000);
});

test("stop and remove are idempotent, and unknown IDs are NotFound", { skip }, async () => {
  const pod = await host();
  const id = await pod.run({ ...image, command: ["sleep", "1000"] });
  for (let i = 0; i < 2; i++) await runtime.call("stopPodSandbox", { podSandboxId: pod.id });
  assert.equal((await getContainerStatus(runtime, id)).state, ContainerState.CONTAINER_EXITED);
  const { status } = await runtime.call("podSandboxStatus", { podSandboxId: pod.id });
  assert.equal(status.state, PodSandboxState.SANDBOX_NOTREADY);
  for (let i = 0; i < 2; i++) await runtime.call("removePodSandbox", { podSandboxId: pod.id });
  await assert.rejects(runtime.call("containerStatus", { containerId: id }), { code: 5 });
  await runtime.call("stopContainer", { containerId: id, timeout: 1 });
});

test("after its rotation a log continues in a new file", { skip }, async () => {
  const { renameSync } = await import("node:fs");
  const pod = await host();
  const go = join(runtime.dir, "go-on");
  const script = `echo before; until [ -e ${go} ]; do sleep 0.02; done; echo after; sleep 1000`;
  const id = await pod.run({ ...image, command: ["sh", "-c", script] });
  const path = join(pod.config.logDirectory, "c1/0.log");
  await eventually(
    "the first line",
    async () => existsSync(path) && readFileSync(path, "utf8").includes("before"),
  );
  renameSync(path, `${path}.1`);
  await runtime.call("reopenContainerLog", { containerId: id });
  writeFileSync(go, "");
  await eventually(
    "the second line",
    async () => existsSync(path) && readFileSync(path, "utf8").includes("after"),
  );
  assert.ok(!readFileSync(path, "utf8").includes("before"));
});

test("a missing hostPath directory is created, as in Docker and containerd", { skip }, async () => {
  const hostPath = join(runtime.dir, "new/dir");
  const id = await (await host()).run({
    ...image,
    command: ["sh", "-c", "echo x > /data/file"],
    mounts: [{ containerPath: "/data", hostPath }],
  });
  await waitForExit(runtime, id);
  assert.equal(readFileSync(join(hostPath, "file"), "utf8"), "x\n");
});

test("volumes mounted over the node's file system are only visible to the container", {
  skip,
}, async () => {
  const volume = join(runtime.dir, "volume");
  mkdirSync(volume);
  writeFileSync(join(volume, "token"), "secret");
  const pod = await host();
  const target = "/var/run/secrets/flotilla-test/deep";
  const command = [
    "sh",
    "-c",
    `cat ${target}/token; touch ${target}/new; touch /flotilla-test-mark; ls -d /flotilla-test-mark`,
  ];
  const id = await pod.run({
    ...image,
    command,
    mounts: [{ containerPath: target, hostPath: volume, readonly: true }],
  });
  await waitForExit(runtime, id);
  assert.deepEqual(contents(readLog(pod), "stdout"), ["secret/flotilla-test-mark"]);
  assert.match(contents(readLog(pod), "stderr").join(), /Read-only file system/);
  assert.ok(!existsSync("/flotilla-test-mark") && !existsSync(target));
});
