import assert from "node:assert/strict";
import { test } from "node:test";
import { admit, buildPod, PODS } from "../testing/fixture.ts";
import { limitPodHardAntiAffinityTopology } from "./limit-pod-hard-anti-affinity-topology.ts";

test("required anti-affinity may only use the hostname topology key", async () => {
  const antiAffinePod = (topologyKey: string) =>
    buildPod({
      affinity: {
        podAntiAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey, labelSelector: {} }],
        },
      },
    });
  const plugin = limitPodHardAntiAffinityTopology();
  assert.equal(await admit(plugin, PODS, antiAffinePod("kubernetes.io/hostname")), "");
  assert.match(
    await admit(plugin, PODS, antiAffinePod("zone")),
    /has TopologyKey zone but only key kubernetes.io\/hostname is allowed/,
  );
});
