// Requires: linux
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { ConfigMaps, type Container, Nodes, Pods, RuntimeClasses, Secrets } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { ANNOTATION } from "./cri/labels.ts";
import type { Pod } from "./pods/pod.ts";
import { makePod, NODE, startHarness } from "./testing/harness.ts";

let h: Awaited<ReturnType<typeof startHarness>>;
before(async () => {
  h = await startHarness({ config: { syncFrequencyMs: 300 } });
  await eventually("the node", () => h.node());
  await h.api.patch(Nodes, NODE, { type: "merge", body: { spec: { podCIDR: "10.244.3.0/24" } } });
});
after(() => h.stop());

const isReady = (name: string) =>
  h.pod(name)?.status?.conditions?.find((c) => c.type === "Ready")?.status === "True";
const container = (name: string, extra: object = {}): Container =>
  ({ name, image: "app:v1", imagePullPolicy: "IfNotPresent", ...extra }) as Container;
const start = async (name: string, containers: Container[], spec: object = {}): Promise<Pod> =>
  h.api.create(Pods, makePod(name, { containers, ...spec }));
const waiting = (name: string, reason: string) => {
  const state = h.pod(name)?.status?.containerStatuses?.[0]?.state?.waiting;
  return state?.reason === reason ? state : undefined;
};

test("preStop runs before the container is stopped, and counts towards its grace period", async () => {
  const ran: string[] = [];
  h.runtime.execCode = ([command]) => {
    ran.push(`${command} ${h.runtime.calls.includes("stop polite 5") ? "after" : "before"}`);
    return 0;
  };
  await start("polite", [
    container("polite", { lifecycle: { preStop: { exec: { command: ["drain"] } } } }),
  ]);
  await eventually("Ready", () => isReady("polite"));
  await h.api.delete(Pods, "polite", { namespace: "default", gracePeriodSeconds: 5 });
  await eventually("the pod has terminated", () => !h.pod("polite"));
  assert.deepEqual(ran, ["drain before"]);
});

test("a pod that is being stopped becomes unready if its probe fails", async (t) => {
  const drained = Promise.withResolvers<number>();
  t.after(() => drained.resolve(0));
  let ready = 0;
  h.runtime.execCode = ([command]) => (command === "drain" ? drained.promise : ready);
  const readinessProbe = { exec: { command: ["ready"] }, periodSeconds: 1, failureThreshold: 1 };
  await start("leaving", [
    container("leaving", {
      readinessProbe,
      lifecycle: { preStop: { exec: { command: ["drain"] } } },
    }),
  ]);
  await eventually("Ready", () => isReady("leaving"));
  await h.api.delete(Pods, "leaving", { namespace: "default", gracePeriodSeconds: 600 });
  ready = 1;
  await eventually("unready while it still runs", () => h.pod("leaving") && !isReady("leaving"));
  drained.resolve(0);
  await eventually("the pod has terminated", () => !h.pod("leaving"));
});

test("a container is killed if its postStart hook fails", async () => {
  h.runtime.execCode = () => 1;
  await start("hooked", [
    container("hooked", { lifecycle: { postStart: { exec: { command: ["warm-up"] } } } }),
  ]);
  await eventually("the event", () => h.events("FailedPostStartHook")[0]);
  const backOffs = () =>
    h.events("BackOff").find((e) => e.involvedObject.name === "hooked")?.count ?? 0;
  await eventually("two syncs in the back-off", () => backOffs() >= 2);
  assert.match(
    waiting("hooked", "PostStartHookError")?.message ?? "",
    /^Exec lifecycle hook \(\[warm-up\]\) for Container "hooked"/,
  );
  assert.ok(h.runtime.calls.includes("stop hooked 5"));
});

test("a pod whose image can't be used reports the reason", async () => {
  await start("never", [container("never", { image: "absent:v1", imagePullPolicy: "Never" })]);
  await start("invalid", [container("invalid", { image: "Not A Name" })]);
  const never = await eventually("ErrImageNeverPull", () => waiting("never", "ErrImageNeverPull"));
  assert.equal(
    never.message,
    'Container image "absent:v1" is not present with pull policy of Never',
  );
  await eventually("InvalidImageName", () => waiting("invalid", "InvalidImageName"));
});

test("an environment variable from a missing object leads to CreateContainerConfigError", async () => {
  const env = [{ name: "X", valueFrom: { secretKeyRef: { name: "nope", key: "k" } } }];
  await start("misconfigured", [container("misconfigured", { env })]);
  const state = await eventually("the reason", () =>
    waiting("misconfigured", "CreateContainerConfigError"),
  );
  assert.equal(state.message, 'secret "nope" not found');
});

test("a pod fails after its deadline", async () => {
  await start("late", [container("late")], { activeDeadlineSeconds: 1 });
  await eventually("Failed", () => h.pod("late")?.status?.phase === "Failed");
  assert.equal(h.pod("late")!.status!.reason, "DeadlineExceeded");
});

test("a dead sandbox is replaced, and its containers restart in the new one", async () => {
  await start("shaken", [container("shaken")]);
  await eventually("Ready", () => isReady("shaken"));
  const first = h.runtime.byName("shaken")!;
  const sandbox = h.runtime.sandboxes.get(first.sandboxId)!;
  sandbox.ready = false;
  h.runtime.exit(first.id, 137);
  await eventually(
    "a new sandbox",
    () => h.runtime.byName("shaken")!.sandboxId !== first.sandboxId && isReady("shaken"),
  );
  assert.ok(h.events("SandboxChanged").some((e) => e.involvedObject.name === "shaken"));
  assert.equal(h.pod("shaken")!.status!.containerStatuses![0]!.restartCount, 1);
  assert.ok(h.runtime.calls.includes(`stop sandbox ${first.sandboxId}`), "the old IP is released");
});

test("the status contains the container's termination message", async () => {
  await start("talker", [container("talker")], { restartPolicy: "Never" });
  await eventually("Ready", () => isReady("talker"));
  const running = h.runtime.byName("talker")!;
  writeFileSync(running.config.annotations[ANNOTATION.terminationLog]!, "out of tea");
  h.runtime.exit(running.id, 4);
  await eventually("Failed", () => h.pod("talker")?.status?.phase === "Failed");
  const { terminated } = h.pod("talker")!.status!.containerStatuses![0]!.state!;
  assert.deepEqual(
    [terminated?.exitCode, terminated?.reason, terminated?.message],
    [4, "Error", "out of tea"],
  );
});

test("a mounted ConfigMap is updated when its object changes", async () => {
  h.api.seed(ConfigMaps, { metadata: { name: "moving", namespace: "default" }, data: { a: "1" } });
  await start("reader", [container("reader", { volumeMounts: [{ name: "v", mountPath: "/v" }] })], {
    volumes: [{ name: "v", configMap: { name: "moving" } }],
  });
  await eventually("Ready", () => isReady("reader"));
  const path = h.runtime
    .byName("reader")!
    .config.mounts.find((m) => m.containerPath === "/v")!.hostPath;
  await h.api.patch(
    ConfigMaps,
    "moving",
    { type: "merge", body: { data: { a: "2" } } },
    { namespace: "default" },
  );
  await eventually("the new content", () => readFileSync(join(path, "a"), "utf8") === "2");
});

test("a RuntimeClass selects the handler, and a missing one leads to an event", async () => {
  h.api.seed(RuntimeClasses, { metadata: { name: "light" }, handler: "process" });
  await start("light", [container("light")], { runtimeClassName: "light" });
  await eventually("Ready", () => isReady("light"));
  assert.equal(h.runtime.sandboxes.get(h.runtime.byName("light")!.sandboxId)!.handler, "process");
  await start("heavy", [container("heavy")], { runtimeClassName: "heavy" });
  const event = await eventually("the event", () => h.events("FailedCreatePodSandBox")[0]);
  assert.match(event.message ?? "", /RuntimeClass.node.k8s.io "heavy" not found$/);
});

test("a pod whose imagePullSecrets don't exist starts anyway, and an event names them", async () => {
  h.api.seed(Secrets, {
    metadata: { name: "there", namespace: "default" },
    type: "kubernetes.io/dockerconfigjson",
    data: {},
  });
  await start("public", [container("public")], {
    imagePullSecrets: [{ name: "there" }, { name: "one" }, { name: "two" }],
  });
  await eventually("Ready", () => isReady("public"));
  const event = await eventually("the event", () => h.events("FailedToRetrieveImagePullSecret")[0]);
  assert.equal(
    event.message,
    "Unable to retrieve some image pull secrets (one, two); attempting to pull the image may not succeed.",
  );
});

test("a pod that is deleted without a grace period is stopped too", async () => {
  await start("forced", [container("forced")]);
  await eventually("Ready", () => isReady("forced"));
  await h.api.delete(Pods, "forced", { namespace: "default", gracePeriodSeconds: 0 });
  await eventually("the pod has terminated", () => !h.runtime.byName("forced"));
});

test("a sidecar starts before the main container and terminates after it, and the pod succeeds only then", async () => {
  const sidecar = container("sidecar", {
    restartPolicy: "Always",
    lifecycle: { preStop: { sleep: { seconds: 1 } } },
  });
  await start("paired", [container("paired")], {
    initContainers: [sidecar],
    restartPolicy: "Never",
  });
  await eventually("Ready", () => isReady("paired"));
  h.runtime.exit(h.runtime.byName("paired")!.id, 0);
  await eventually("Succeeded", () => h.pod("paired")?.status?.phase === "Succeeded");
  assert.ok(h.runtime.calls.some((c) => c.startsWith("stop sidecar")));
});

test("if another client marks a pod as unready, the kubelet corrects this, but keeps conditions of others", async () => {
  await start("doubted", [container("doubted")]);
  await eventually("Ready", () => isReady("doubted"));
  const conditions = h
    .pod("doubted")!
    .status!.conditions!.map((c) => (c.type === "Ready" ? { ...c, status: "False" } : c))
    .concat({ type: "example.com/fit", status: "True" } as never);
  const options = { namespace: "default", subresource: "status" };
  await h.api.patch(Pods, "doubted", { type: "merge", body: { status: { conditions } } }, options);
  await eventually("Ready again", () => isReady("doubted"));
  assert.ok(h.pod("doubted")!.status!.conditions!.some((c) => c.type === "example.com/fit"));
});

test("on pod deletion, sidecars' preStop hooks run immediately, and the sidecars terminate in reverse order after the main container", async () => {
  const hook = { preStop: { exec: { command: ["say"] } } };
  const sidecars = ["first", "second"].map((name) =>
    container(name, { restartPolicy: "Always", lifecycle: hook }),
  );
  await start("ordered", [container("ordered")], { initContainers: sidecars });
  await eventually("Ready", () => isReady("ordered"));
  const { calls } = h.runtime;
  const begin = calls.length;
  h.runtime.execCode = () => calls.push("hook") && 0;
  await h.api.delete(Pods, "ordered", { namespace: "default" });
  await eventually("the pod has terminated", () =>
    calls.slice(begin).some((call) => call.startsWith("stop first")),
  );
  h.runtime.execCode = () => 0;
  const order = calls
    .slice(begin)
    .filter((call) => /^(hook|stop (ordered|first|second))/.test(call));
  assert.deepEqual(
    order.map((call) => call.split(" ")[1] ?? "hook").filter((name) => name !== "hook"),
    ["ordered", "second", "first"],
  );
  assert.equal(order.slice(0, 3).filter((call) => call === "hook").length, 2);
});

test("a pod is ready only while the conditions of all its readiness gates are true", async () => {
  const gates = ["example.com/a", "example.com/b"];
  await start("gated", [container("gated")], {
    readinessGates: gates.map((conditionType) => ({ conditionType })),
  });
  const message = () =>
    h.pod("gated")?.status?.conditions?.find((c) => c.type === "Ready")?.message ?? "";
  await eventually("the reason", () =>
    gates.every((gate) => message().includes(`"${gate}" does not exist`)),
  );

  const set = (type: string, status: string) => {
    const options = { namespace: "default", subresource: "status" };
    return h.api.patch(
      Pods,
      "gated",
      { type: "strategic", body: { status: { conditions: [{ type, status }] } } },
      options,
    );
  };

  await Promise.all(gates.map((gate) => set(gate, "True")));
  await eventually("Ready", () => isReady("gated"));

  await set(gates[1]!, "False");
  await eventually(
    "the new reason",
    () => message() === 'the status of pod readiness gate "example.com/b" is not "True", but False',
  );
});

test("a pod can be deleted while its image is being pulled, or while its postStart hook runs", async () => {
  await start("pulling", [container("pulling", { image: "endless:v1" })]);
  await eventually("the pull", () => h.runtime.calls.includes("pull endless:v1"));
  h.runtime.execCode = () => new Promise(() => {});
  await start("warming", [
    container("warming", { lifecycle: { postStart: { exec: { command: ["warm-up"] } } } }),
  ]);
  await eventually("the hook", () =>
    h.events("Started").some((e) => e.involvedObject.name === "warming"),
  );
  for (const name of ["pulling", "warming"]) {
    await h.api.delete(Pods, name, { namespace: "default", gracePeriodSeconds: 5 });
    await eventually(`${name} is gone`, () => !h.pod(name));
  }
  h.runtime.execCode = () => 0;
  assert.ok(h.runtime.calls.includes("stop warming 5"));
  assert.ok(h.runtime.calls.includes("cancel endless:v1"), "no pod needs the image anymore");
  assert.deepEqual(
    h.events("FailedPostStartHook").filter((e) => e.involvedObject.name === "warming"),
    [],
  );
});

test("if a container can't be started, the status contains the runtime's error message", async () => {
  await start("typo", [container("typo", { command: ["/missing"] })]);
  const expected = 'exec: "/missing": no such file or directory';
  assert.equal(
    (await eventually("the reason", () => waiting("typo", "RunContainerError")))!.message,
    expected,
  );
  await eventually("the event", () =>
    h.events("Failed").some(({ message }) => message === `Error: ${expected}`),
  );
});
