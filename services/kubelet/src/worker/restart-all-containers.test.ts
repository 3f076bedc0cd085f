// Requires: linux
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Nodes, Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { makePod, NODE, startHarness } from "../testing/harness.ts";

let h: Awaited<ReturnType<typeof startHarness>>;
before(async () => {
  h = await startHarness({ config: { syncFrequencyMs: 300 } });
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
});
after(() => h.stop());

const container = (name: string, extra: object = {}) => ({
  name,
  image: "app:v1",
  imagePullPolicy: "IfNotPresent",
  ...extra,
});
const rule = (action: string, code: number) => ({
  restartPolicy: "Never",
  restartPolicyRules: [{ action, exitCodes: { operator: "In", values: [code] } }],
});

test("an exit code can restart all containers in the same sandbox, beginning with the first init container", async () => {
  h.runtime.exits.set("prepare", 0);
  const asks = container("asks", rule("RestartAllContainers", 88));
  const spec = {
    restartPolicy: "Never",
    initContainers: [container("prepare")],
    containers: [asks, container("beside")],
  };
  await h.api.create(Pods, makePod("again", spec as never));
  const status = () => h.pod("again")?.status;
  const restarting = () =>
    status()?.conditions?.find((c) => c.type === "AllContainersRestarting")?.status;
  await eventually("Running", () => status()?.phase === "Running");
  assert.equal(restarting(), "False");
  const { podIP } = status()!;
  const began = h.runtime.calls.length;

  h.runtime.exit(h.runtime.byName("asks")!.id, 88);
  await eventually(
    "the second run",
    () =>
      status()?.phase === "Running" &&
      status()?.containerStatuses?.every((c) => c.restartCount === 1),
  );
  const calls = h.runtime.calls.slice(began).filter((call) => /^(stop|start) /.test(call));
  assert.deepEqual(
    [calls.slice(0, 2), calls.slice(2).sort()],
    [
      ["stop beside 0", "start prepare"],
      ["start asks", "start beside"],
    ],
  );
  const { reason, exitCode } = status()!.containerStatuses![1]!.lastState!.terminated!;
  assert.deepEqual(
    [reason, exitCode, restarting(), status()!.podIP],
    ["RestartingAllContainers", 137, "False", podIP],
  );

  h.runtime.exit(h.runtime.byName("asks")!.id, 88);
  const message = await eventually(
    "the back-off",
    () => status()?.initContainerStatuses?.[0]?.state?.waiting?.message,
  );
  assert.match(message, /^back-off 10s restarting failed container=prepare/);
  assert.equal(status()!.phase, "Pending");
});

test("a pod without restarts fails with the first exit code that no rule matches", async () => {
  await h.api.create(
    Pods,
    makePod("tries", {
      restartPolicy: "Never",
      containers: [container("tries", rule("Restart", 3))],
    } as never),
  );
  const status = () => h.pod("tries")?.status;
  await eventually("Running", () => status()?.phase === "Running");
  h.runtime.exit(h.runtime.byName("tries")!.id, 3);
  await eventually("the restart", () => status()?.containerStatuses?.[0]?.restartCount === 1);
  h.runtime.exit(h.runtime.byName("tries")!.id, 4);
  await eventually("Failed", () => status()?.phase === "Failed");
});
