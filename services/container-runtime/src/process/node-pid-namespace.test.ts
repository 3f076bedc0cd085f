// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { after, before, test } from "node:test";
import {
  getContainerStatus,
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
} from "@flotilla/cri/testing/runtime.ts";
import { commandLine, listChildren } from "@flotilla/process/proc.ts";
import { eventually } from "@flotilla/testing";
import { getProgram } from "@flotilla/testing/programs.ts";

const skip = skipReason("root", "busybox");
const NODE = 2; // NamespaceMode.NODE
let node: ChildProcess;
let runtime: TestRuntime;

before(async () => {
  if (skip) return;
  node = spawn("unshare", ["--pid", "--fork", "--kill-child", "sleep", "4321"], {
    stdio: "ignore",
  });
  const first = await eventually("PID 1 of the node", async () => listChildren(node.pid!)[0]);
  const main = getProgram("container-runtime");
  const args = ["--pid-namespace", `/proc/${first}/ns/pid`];
  runtime = await startRuntime(main, { isolated: false, subnet: "10.251.11.0/24", args });
});
after(async () => {
  await runtime?.stop();
  node?.kill("SIGKILL");
});

test("a container with hostPID sees the processes of all pods on its node, and none of the host", {
  skip,
}, async () => {
  const other = await (await runPod(runtime, podConfig(runtime, {}, true))).run({
    image: { image: "busybox" },
    command: ["sleep", "1234"],
  });
  const component = await (await runPod(runtime, podConfig(runtime, {}, true))).run({
    image: { image: "host:v1" },
    command: ["sh", "-c", "test -d /proc/$$ && exec sleep 2345"],
  });
  const containerId = await (await runPod(runtime, podConfig(runtime, {}, true))).run({
    image: { image: "busybox" },
    command: ["sleep", "3456"],
    linux: { securityContext: { namespaceOptions: { network: NODE, pid: NODE } } },
  });

  // A shell takes a moment to exec its command.
  const list = await eventually("all four processes are listed", async () => {
    const { stdout } = await runtime.call("execSync", {
      containerId,
      cmd: ["ps", "-o", "pid,args"],
      timeout: 60,
    });
    const text: string = stdout.toString();
    const isComplete = [1234, 2345, 3456].every((seconds) =>
      new RegExp(`^\\s*\\d+ sleep ${seconds}$`, "m").test(text),
    );
    return isComplete && /^\s*1 sleep 4321$/m.test(text) && text;
  });
  assert.doesNotMatch(list, /node/);

  // Host tools find a container by the PID that the runtime reports.
  for (const [id, seconds] of [
    [other, 1234],
    [component, 2345],
  ] as const) {
    const { info } = await runtime.call("containerStatus", { containerId: id, verbose: true });
    assert.equal(commandLine(JSON.parse(info.info).pid), `sleep\0${seconds}\0`);
    await runtime.call("stopContainer", { containerId: id, timeout: 0 });
    assert.equal((await getContainerStatus(runtime, id)).exitCode, 137);
  }
});
