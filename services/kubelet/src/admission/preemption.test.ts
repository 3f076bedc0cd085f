// Requires: linux
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Pods } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import type { Pod } from "../pods/pod.ts";
import { makePod, startHarness } from "../testing/harness.ts";
import { findShortages } from "./admission.ts";
import { getPodsToPreempt } from "./preemption.ts";

/**
 * Creates a pod from quantities such as "1 2Gi" for cpu and memory. A trailing "=" sets equal
 * limits, so the pod is Guaranteed.
 */
function pod(name: string, quantities: string, priority = 0): Pod {
  const [cpu, memory] = quantities.replace("=", "").split(" ");
  const list = cpu ? { cpu, memory } : {};
  const resources = quantities.endsWith("=")
    ? { requests: list, limits: list }
    : { requests: list };
  return {
    metadata: { name, uid: name },
    spec: { priority, containers: [{ name: "c", resources }] },
  } as never;
}
const CRITICAL = 2_000_000_000;

const check = (what: string, desired: string, others: Pod[], expected: string[] | undefined) =>
  test(what, () => {
    const by = pod("by", desired, CRITICAL);
    const shortages = findShortages(by, others, { allocatable: { cpu: "2", memory: "2Gi" } });
    assert.deepEqual(
      getPodsToPreempt(by, others, shortages)?.map(({ metadata }) => metadata.name),
      expected,
    );
  });

const small = pod("small", "500m 200Mi");
const medium = pod("medium", "1 200Mi");
const guaranteed = pod("promised", "500m 200Mi=");
check("no pod is preempted if the new one fits", "500m 1Mi", [small], []);
check(
  "the smallest pod that is sufficient is preempted",
  "500m 1Mi",
  [medium, small, guaranteed],
  ["small"],
);
check(
  "Guaranteed pods are preempted last",
  "1500m 1Mi",
  [guaranteed, medium, small],
  ["medium", "small"],
);
check(
  "a Guaranteed pod is preempted if the others don't suffice",
  "2 1Mi",
  [guaranteed, medium, small],
  ["medium", "small", "promised"],
);
check(
  "a critical pod isn't preempted for another one",
  "1 1Mi",
  [pod("system", "1500m 1Mi", CRITICAL)],
  undefined,
);

let h: Awaited<ReturnType<typeof startHarness>>;
before(async () => {
  h = await startHarness({ config: { podCIDRs: ["10.244.3.0/24"] } });
  await eventually("the node", () => h.node());
});
after(() => h.stop());

test("a critical pod starts after the pods that it preempted have terminated", async () => {
  const requesting = (cpu: string) => [
    {
      name: "app",
      image: "app:v1",
      imagePullPolicy: "IfNotPresent",
      resources: { requests: { cpu } },
    },
  ];
  await h.api.create(Pods, makePod("plain", { containers: requesting("1500m") } as never));
  await eventually("plain runs", () => h.pod("plain")?.status?.phase === "Running");

  await h.api.create(
    Pods,
    makePod("critical", { priority: CRITICAL, containers: requesting("1") } as never),
  );
  await eventually("critical runs", () => h.pod("critical")?.status?.phase === "Running");

  const { phase, reason, message, conditions } = h.pod("plain")!.status!;
  assert.deepEqual(
    [phase, reason, message],
    ["Failed", "Preempting", "Preempted in order to admit critical pod"],
  );
  const target = conditions!.find(({ type }) => type === "DisruptionTarget")!;
  assert.deepEqual(
    [target.reason, target.message],
    ["TerminationByKubelet", "Pod was preempted by Kubelet to accommodate a critical pod."],
  );
  await eventually("the event", () => h.events("Preempting")[0]);
});
