// Requires: linux, root, cluster-tools, busybox
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import {
  type ContainerEventResponse,
  ContainerEventType,
  ContainerState,
} from "@flotilla/cri/messages.ts";
import {
  getContainerStatus,
  podConfig,
  runPod,
  skipReason,
  startRuntime,
  type TestRuntime,
} from "@flotilla/cri/testing/runtime.ts";
import { eventually } from "@flotilla/testing";
import { getProgram } from "@flotilla/testing/programs.ts";

const MAIN = getProgram("container-runtime");
const skip = skipReason("root", "busybox");
const image = { image: { image: "host:v1" } };
const command = ["/bin/sleep", "1000"];
let runtime: TestRuntime;

before(async () => {
  if (!skip) runtime = await startRuntime(MAIN, { isolated: true, subnet: "10.251.7.0/24" });
});
after(async () => runtime?.stop());

/**
 * Writes the events as text, such as "started c1", with the names that the test gives to the ids.
 */
function readable(events: ContainerEventResponse[], names: Record<string, string>): string[] {
  const kinds = new Map<number, string>(
    Object.entries(ContainerEventType).map(([name, value]) => [
      value,
      name.split("_")[1]!.toLowerCase(),
    ]),
  );
  return events.map(
    (event) => `${kinds.get(event.containerEventType)} ${names[event.containerId]}`,
  );
}

test("a pod's whole lifecycle is reported, with the status of its containers", {
  skip,
}, async () => {
  const events = runtime.events();
  const pod = await runPod(runtime, podConfig(runtime));
  const id = await pod.run({ ...image, command });

  await runtime.call("stopContainer", { containerId: id, timeout: 0 });
  const stoppedEvent = await eventually("the exit is reported", async () =>
    events.find((event) => event.containerEventType === 2),
  );
  assert.equal(stoppedEvent.podSandboxStatus?.id, pod.id);
  assert.deepEqual(
    stoppedEvent.containersStatuses.map((status) => [status.id, status.state, status.exitCode]),
    [[id, ContainerState.CONTAINER_EXITED, 137]],
  );

  await runtime.call("removePodSandbox", { podSandboxId: pod.id });
  const expected = [
    "created pod",
    "started pod",
    "created c1",
    "started c1",
    "stopped c1",
    "stopped pod",
    "deleted c1",
    "deleted pod",
  ];
  await eventually("the removal is reported", async () => events.length >= expected.length);
  assert.deepEqual(readable(events, { [pod.id]: "pod", [id]: "c1" }), expected);
});

test("exits of processes started by a previous runtime instance are reported too", {
  skip,
}, async () => {
  const pod = await runPod(runtime, podConfig(runtime));
  const id = await pod.run({ ...image, command });
  const getPid = async (method: string, request: object) =>
    JSON.parse((await runtime.call(method, { ...request, verbose: true })).info.info).pid;
  const pause = await getPid("podSandboxStatus", { podSandboxId: pod.id });
  const main = await getPid("containerStatus", { containerId: id });
  await runtime.restart();
  const events = runtime.events();
  assert.equal((await getContainerStatus(runtime, id)).state, ContainerState.CONTAINER_RUNNING);
  process.kill(main, "SIGKILL");
  await eventually("the container's exit is reported", async () => events.length === 1);
  process.kill(pause, "SIGKILL");
  await eventually("the sandbox's exit is reported", async () => events.length === 2);
  assert.deepEqual(readable(events, { [pod.id]: "pod", [id]: "c1" }), [
    "stopped c1",
    "stopped pod",
  ]);
});
