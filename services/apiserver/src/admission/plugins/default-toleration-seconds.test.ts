import assert from "node:assert/strict";
import { test } from "node:test";
import { filledPod } from "../testing/fixture.ts";
import { defaultTolerationSeconds } from "./default-toleration-seconds.ts";

test("a pod gets the configured tolerationSeconds for failed nodes, unless it has its own toleration", async () => {
  const plugin = defaultTolerationSeconds({
    tolerations: { notReadySeconds: 300, unreachableSeconds: 200 },
  });
  const of = (key: string, tolerationSeconds: number) => ({
    key,
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds,
  });
  const [notReady, unreachable] = [
    "node.kubernetes.io/not-ready",
    "node.kubernetes.io/unreachable",
  ] as const;
  assert.deepEqual((await filledPod(plugin, {}))["tolerations"], [
    of(notReady, 300),
    of(unreachable, 200),
  ]);
  const own = of(notReady, 5);
  assert.deepEqual((await filledPod(plugin, { tolerations: [own] }))["tolerations"], [
    own,
    of(unreachable, 200),
  ]);
});
