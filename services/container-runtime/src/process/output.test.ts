// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { parseCriLine } from "@flotilla/cri";
import {
  openStream,
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
  waitForExit,
} from "@flotilla/cri/testing/runtime.ts";
import { getProgram } from "@flotilla/testing/programs.ts";

const skip = skipReason("root", "busybox");
let runtime: TestRuntime;

before(async () => {
  const main = getProgram("container-runtime");
  if (!skip) runtime = await startRuntime(main, { isolated: false, subnet: "10.251.10.0/24" });
});
after(async () => runtime?.stop());

const pod = () => runPod(runtime, podConfig(runtime, {}, true));
const sh = (script: string) => ({ image: { image: "busybox" }, command: ["sh", "-c", script] });
const readLogLines = ({ config }: { config: { logDirectory: string } }, stream: string) =>
  readFileSync(join(config.logDirectory, "c1/0.log"), "utf8")
    .split("\n")
    .map(parseCriLine)
    .flatMap((line) => (line?.stream === stream ? line.content : []));

test("a process that reopens /dev/stdout and /dev/stderr loses no output, whatever its user", {
  skip,
}, async () => {
  for (const uid of [0, 1000]) {
    const own = await pod();
    const id = await own.run({
      ...sh(
        "echo a; echo b > /dev/stdout; echo c; echo 1 > /dev/stderr; echo 2 > /dev/stderr; echo 3 >&2",
      ),
      linux: { securityContext: { runAsUser: { value: uid } } },
    });
    assert.equal((await waitForExit(runtime, id)).exitCode, 0);
    assert.deepEqual(readLogLines(own, "stdout"), ["a", "b", "c"]);
    assert.deepEqual(readLogLines(own, "stderr"), ["1", "2", "3"]);
  }
});

test("an unprivileged user can reopen its container's terminal", { skip }, async () => {
  const own = await pod();
  const id = await own.run({
    ...sh("echo seen > /dev/stdout"),
    tty: true,
    linux: { securityContext: { runAsUser: { value: 1000 } } },
  });
  assert.equal((await waitForExit(runtime, id)).exitCode, 0);
  assert.deepEqual(readLogLines(own, "stdout"), ["seen\r"]);
});

test("the last output of a container that exits while the runtime is down is in its log", {
  skip,
}, async () => {
  const own = await pod();
  const id = await own.run(sh("echo first; sleep 0.5; echo last; exit 4"));
  await runtime.restart();
  assert.equal((await waitForExit(runtime, id)).exitCode, 4);
  assert.deepEqual(readLogLines(own, "stdout"), ["first", "last"]);
});

test("an exec'd command can reopen its stdin and stdout", { skip }, async () => {
  const containerId = await (await pod()).run(sh("sleep 1000"));
  const cmd = ["sh", "-c", "cat /dev/stdin > /dev/stdout; echo end > /dev/stderr"];
  const { url } = await runtime.call("exec", {
    containerId,
    cmd,
    stdin: true,
    stdout: true,
    stderr: true,
  });
  const stream = await openStream(url);
  stream.send(0, "one line\n");
  stream.ws.send(Buffer.of(255, 0)); // closes the input
  await stream.closed;
  assert.equal(stream.text(1), "one line\n");
  assert.equal(stream.text(2), "end\n");
  assert.equal(stream.status().status, "Success");
});
