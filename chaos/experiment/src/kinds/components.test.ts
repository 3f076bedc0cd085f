import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod, Stored } from "@flotilla/api";
import { seededRandom } from "@flotilla/base";
import { asStored } from "@flotilla/client/fake/index.ts";
import { getPodId, podTargets, runningTargets } from "./components.ts";
import type { FaultContext } from "./fault-kind.ts";

const pod = (name: string, phase: string): Stored<Pod> =>
  asStored({ metadata: { name, namespace: "a" }, status: { phase } } as Pod);

test("pending and terminated pods are not targeted, and don't shield the others", () => {
  const pods = [pod("starting", "Pending"), pod("done", "Succeeded"), pod("web", "Running")];
  const context = {
    random: seededRandom(1),
    namespace: "a",
    nodes: [],
    components: [],
    pods,
  } as unknown as FaultContext;
  const all = { mode: "all", selector: {} } as const;
  assert.deepEqual(
    runningTargets(all, context).map((target) => getPodId(target.pod)),
    ["a/web"],
  );
  assert.equal(podTargets(all, context).length, 3);
  assert.throws(
    () => runningTargets(all, { ...context, pods: pods.slice(0, 2) }),
    /matches no pod that is running/,
  );
});
