import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { pickForDeletion } from "./ranking.ts";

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
