// After an outage of the API, each of the scheduler's informers reconnects after its own backoff.
// The scheduler can then see a drill's new pods together with the claim of the previous drill.
// Requires: root
import { test } from "node:test";
import { type PersistentVolumeClaim, SELECTED_NODE } from "@flotilla/api";
import { eventually } from "@flotilla/testing";
import { ok } from "../../support/run.ts";
import { useDrillCluster } from "./fixture.ts";

const ROLES = ["clusterrole/system:kube-scheduler", "clusterrole/system:volume-scheduler"];
const KILL_API_SERVER = "crictl ps -q --name '^kube-apiserver$' | xargs crictl stop --timeout 0";
const TIMEOUT_MS = 120_000;

const { cluster, succeeds } = useDrillCluster(1);

/**
 * Breaks the scheduler's watches, and keeps those of claims and volumes from reconnecting.
 * @returns a function that lets them reconnect
 */
async function freezeSchedulersClaims(): Promise<() => Promise<void>> {
  const autoUpdateOff = "rbac.authorization.kubernetes.io/autoupdate=false";
  await cluster.kubectl("annotate", "--overwrite", ...ROLES, autoUpdateOff);
  const original = await cluster.json("get", ...ROLES);
  for (const { metadata } of original.items) delete metadata.resourceVersion;

  const restricted = structuredClone(original);
  for (const { rules } of restricted.items) {
    for (const rule of rules) {
      rule.resources = rule.resources.map((name: string) =>
        name.startsWith("persistentvolume") ? `no-${name}` : name,
      );
    }
  }
  await cluster.apply(JSON.stringify(restricted));

  await ok(...cluster.command(["ssh", "cp1", KILL_API_SERVER]), { env: cluster.environment });
  await eventually("the API is back", () => cluster.kubectl("get", "--raw=/readyz"), TIMEOUT_MS);
  return async () => {
    await cluster.apply(JSON.stringify(original));
  };
}

/**
 * Whether the scheduler has placed a pod without asking for its volume. The kubelet's event alone
 * doesn't show that, because it can also appear briefly while a claim is being bound.
 */
async function hasPodWithoutVolume(): Promise<boolean> {
  const events = await cluster.kubectl(
    "get",
    "events",
    "-A",
    "--field-selector=reason=FailedMount",
  );
  if (!events.includes("PVC is not bound")) return false;

  const claims = await cluster.json<{ items: PersistentVolumeClaim[] }>("get", "pvc", "-A");
  return claims.items.some(({ metadata }) => !metadata.annotations?.[SELECTED_NODE]);
}

test("reset deploys the database although the scheduler still sees its old claim", async () => {
  await succeeds("start", "--cause", "service-selector");
  const thaw = await freezeSchedulersClaims();

  await Promise.all([
    succeeds("reset"),
    eventually("a pod is placed without its volume", hasPodWithoutVolume, TIMEOUT_MS).then(thaw),
  ]);
});
