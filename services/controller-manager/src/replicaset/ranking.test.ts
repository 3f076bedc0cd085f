import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { pickForDeletion, pickYoungest } from "./ranking.ts";

const pod = (uid: string, restartCount: number, restartPolicy?: string): Pod =>
  ({
    metadata: { uid },
    spec: { containers: [], initContainers: [{ name: "i", restartPolicy }] },
    status: { initContainerStatuses: [{ name: "i", restartCount }] },
  }) as unknown as Pod;

test("pods whose sidecars restart are deleted first, but other init containers don't count", () => {
  const pods = [pod("a", 0, "Always"), pod("b", 9), pod("c", 2, "Always")];
  assert.deepEqual(pickForDeletion(pods, [], 1, 0), [pods[2]]);
});

test("a job deletes its unready pods and then the youngest, whatever their deletion costs", () => {
  const readyAt = (second: number, status = "True"): Pod =>
    ({
      metadata: {
        uid: `${second}`,
        annotations: { "controller.kubernetes.io/pod-deletion-cost": `${second}` },
      },
      spec: { containers: [{ name: "c" }] },
      status: {
        phase: "Running",
        conditions: [{ type: "Ready", status, lastTransitionTime: `2020-01-01T00:00:0${second}Z` }],
      },
    }) as Pod;
  const picked = pickYoungest([readyAt(2), readyAt(1, "False"), readyAt(4), readyAt(3)], 3);
  assert.deepEqual(
    picked.map(({ metadata }) => metadata.uid),
    ["1", "4", "3"],
  );
});
