import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Nodes } from "@flotilla/api";
import { seededRandom, silentLogger } from "@flotilla/base";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { clusterLayout } from "@flotilla/cluster-spec";
import { ACTION_NAMES, FaultLeases } from "@flotilla/control";
import { systemClock } from "@flotilla/process";
import type { Frame } from "@flotilla/recording";
import type { LifecycleAction } from "@flotilla/rpc/control";
import { eventually } from "@flotilla/testing";
import type { HostActor } from "../control/index.ts";
import { openHostDashboard } from "./dashboard.ts";

/** Fake hosts that record the calls they get. */
function fakeActor(done: string[]) {
  const api = new FakeApiClient(systemClock);
  for (const [at, name] of ["berlin", "madrid"].entries()) {
    api.seed(Nodes, {
      metadata: { name },
      status: { addresses: [{ type: "InternalIP", address: `10.0.0.${at + 1}` }] },
    } as never);
  }

  const deps = { clock: systemClock, random: seededRandom(1), log: silentLogger };
  const effect = async () => ({ hits: 3, text: "3 packets lost" });
  const leases = new FaultLeases({
    ...deps,
    prepare: async () => ({
      apply: async () => void done.push("hits"),
      heal: async () => void done.push("healed"),
      effect,
      sinceMs: 1,
    }),
    pinTarget: async (fault) => fault,
    save() {},
  });

  const actor = {
    api,
    leases,
    hosts: {
      self: "berlin",
      run: async (host: string) =>
        `{"time":"2026-01-01T00:00:00Z","level":"info","msg":"hello from ${host}"}\n`,
    },
    act: async (action: LifecycleAction, target: string) => ({
      components: [],
      message: `${ACTION_NAMES[action]} ${target}`,
      atMs: 1,
    }),
  } as unknown as HostActor;
  return { actor, deps };
}

test("the multi-host dashboard shows hosts, injects network faults and reads logs", async (t) => {
  const state = mkdtempSync(join(tmpdir(), "flotilla-host-dashboard-"));
  const done: string[] = [];
  const { actor, deps } = fakeActor(done);
  const dashboard = await openHostDashboard(
    {
      ...deps,
      layout: clusterLayout(state),
      install: { node: process.execPath, dist: state, path: "/bin" },
    },
    actor,
    "default",
  );
  t.after(async () => {
    await actor.leases.healAll();
    dashboard.close();
    rmSync(state, { recursive: true, force: true });
  });
  const login = await fetch(dashboard.url({ once: false }));
  const [cookie = ""] = login.headers.getSetCookie();
  const base = new URL(
    /url=(.*)/.exec(login.headers.get("refresh")!)![1]!,
    dashboard.url({ once: false }),
  );
  const request = async <T>(method: string, path: string, body?: object): Promise<T> => {
    const headers = { cookie: cookie.split(";")[0]!, origin: base.origin };
    const reply = await fetch(new URL(path, base), {
      method,
      headers,
      ...(body && { body: JSON.stringify(body) }),
    });
    return (await reply.json()) as T;
  };
  const entries = async () => Object.entries((await request<Frame>("GET", "table")).entries);

  await eventually(
    "both hosts are there",
    async () => (await entries()).filter(([key]) => key.startsWith("node/")).length === 2,
  );
  const broken = await request<object>("POST", "faults", {
    action: "partition",
    targets: ["berlin", "madrid"],
    durationMs: 60_000,
  });
  assert.deepEqual(broken, {
    command: "flotilla chaos inject partition berlin madrid --for 60s",
    message: "3 packets lost",
  });
  const shown = await eventually("the fault is shown", async () =>
    (await entries()).find(([key]) => key.startsWith("fault/")),
  );
  assert.deepEqual((shown[1] as { targets: string[] }).targets, ["node/berlin", "node/madrid"]);
  assert.deepEqual(await request("POST", "act", { action: "kill", target: "kubelet@madrid" }), {
    command: "flotilla kill kubelet@madrid",
    message: "kill kubelet@madrid",
  });
  assert.deepEqual(await request("GET", "lines?key=process/madrid/kubelet"), [
    { at: Date.parse("2026-01-01"), text: "hello from madrid" },
  ]);
  assert.match(
    (await request<{ message: string }>("GET", "lines?key=process/madrid/kubelet&until=x")).message,
    /^until: use a time/,
  );
  assert.match(
    (await request<{ message: string }>("POST", "act", { action: "stop", target: "madrid" }))
      .message,
    /do it on the host itself/,
  );
  await request("DELETE", "faults");
  assert.deepEqual([...new Set(done)], ["hits", "healed"]);
});
