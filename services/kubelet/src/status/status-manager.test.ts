import assert from "node:assert/strict";
import { test } from "node:test";
import { apiError } from "@flotilla/api";
import { silentLogger } from "@flotilla/base";
import type { ApiClient } from "@flotilla/client";
import { FakeClock } from "@flotilla/testing";
import type { Pod } from "../pods/pod.ts";
import { StatusManager } from "./status-manager.ts";

const POD: Pod = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "db-0", namespace: "default", uid: "old" },
  spec: { containers: [] },
};

/**
 * Sets a status whose writes the API rejects with `error`, and returns how often it is tried within
 * a minute.
 */
async function attempts(error: Error): Promise<number> {
  const clock = new FakeClock();
  const end = new AbortController();
  let count = 0;
  const patch = async () => {
    count++;
    throw error;
  };
  // The writer only patches.
  const client = { patch } as unknown as ApiClient;
  const writer = new StatusManager(
    { clock, log: silentLogger, client, apiPod: () => POD },
    end.signal,
  );
  writer.set(POD, { phase: "Running" });
  for (let second = 0; second < 60; second++) {
    await new Promise(setImmediate);
    clock.advance(1000);
  }
  end.abort();
  return count;
}

test("the status of a pod is no longer written once another pod has its name", async () => {
  const causes = [
    { reason: "FieldValueInvalid", message: "field is immutable", field: "metadata.uid" },
  ];
  assert.equal(await attempts(apiError("Invalid", "field is immutable", { causes })), 1);
});

test("the status of a pod is written again every ten seconds after other errors", async () => {
  const count = await attempts(apiError("ServiceUnavailable", "no API server responds"));
  assert.equal(count, 6);
});

test("a status that another client changes during a write is written again", async () => {
  const clock = new FakeClock();
  const end = new AbortController();
  const status = (ready: string) => ({
    phase: "Running",
    conditions: [{ type: "Ready", status: ready }],
  });
  const versioned = (resourceVersion: string, ready: string): Pod => ({
    ...POD,
    metadata: { ...POD.metadata, resourceVersion },
    status: status(ready),
  });

  const written: string[] = [];
  const patch = async (_type: unknown, _name: string, { body }: { body: Pod }) => {
    written.push(body.status!.conditions![0]!.status);
    await Promise.resolve();
    // The controller manager considers the node unreachable. This version of the pod arrives before
    // the response to the write.
    if (written.length === 1) writer.reconcile("old", versioned("12", "False"));
    return versioned(written.length === 1 ? "11" : "13", "True");
  };
  const client = { patch } as unknown as ApiClient;
  const writer = new StatusManager(
    {
      clock,
      log: silentLogger,
      client,
      apiPod: () => versioned("10", "False"),
    },
    end.signal,
  );

  writer.set(POD, status("True"));
  for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
  end.abort();
  assert.deepEqual(written, ["True", "True"]);
});

test("a client that keeps changing a pod's status is corrected every ten seconds, and not as fast as it writes", async () => {
  const clock = new FakeClock();
  let version = 1;
  let shown: Pod = { ...POD, metadata: { ...POD.metadata, resourceVersion: "1" }, status: {} };
  const write = (ready: string) => {
    const metadata = { ...POD.metadata, resourceVersion: String(++version) };
    shown = {
      ...POD,
      metadata,
      status: { phase: "Running", conditions: [{ type: "Ready", status: ready }] },
    };
    return shown;
  };

  let writes = 0;
  const patch = async (_type: unknown, _name: string, { body }: { body: Pod }) => {
    writes++;
    return write(body.status!.conditions![0]!.status);
  };
  const client = { patch } as unknown as ApiClient;
  const writer = new StatusManager(
    { clock, log: silentLogger, client, apiPod: () => shown },
    new AbortController().signal,
  );

  writer.set(POD, { phase: "Running", conditions: [{ type: "Ready", status: "True" }] });
  for (let second = 0; second < 25; second++) {
    await new Promise(setImmediate);
    if (shown.status!.conditions![0]!.status === "True") writer.reconcile("old", write("False"));
    await new Promise(setImmediate);
    clock.advance(1000);
  }
  assert.equal(writes, 4, "the first write, and three corrections in 25 seconds");
});

test("a write removes the kubelet's stale conditions and IPs, and preserves other clients' conditions", async () => {
  const condition = (type: string) => ({ type, status: "True" });
  const shown = {
    phase: "Running",
    podIPs: [{ ip: "10.0.0.1" }],
    conditions: ["PodResizePending", "example.com/fit", "DisruptionTarget"].map(condition),
  };

  const bodies: unknown[] = [];
  const patch = async (_type: unknown, _name: string, { body }: { body: Pod }) => {
    bodies.push(body.status);
    return POD;
  };
  const client = { patch } as unknown as ApiClient;
  const apiPod = (): Pod => ({ ...POD, status: shown });
  const writer = new StatusManager(
    { clock: new FakeClock(), log: silentLogger, client, apiPod },
    new AbortController().signal,
  );

  writer.set(POD, {
    phase: "Running",
    podIPs: [{ ip: "10.0.0.2" }],
    conditions: [condition("Ready")],
  });
  await writer.flush("old");

  const conditions = [
    { ...condition("Ready"), reason: null, message: null },
    { type: "PodResizePending", $patch: "delete" },
  ];
  assert.deepEqual(bodies, [
    {
      phase: "Running",
      podIPs: [{ ip: "10.0.0.2" }, { ip: "10.0.0.1", $patch: "delete" }],
      conditions,
    },
  ]);
});
