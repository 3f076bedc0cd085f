import assert from "node:assert/strict";
import { test } from "node:test";
import type { Entry, Key, Table } from "@flotilla/recording";
import { buildFleet } from "../state/fleet.ts";
import type { Requests } from "../state/requests.ts";
import { getRoles, runStep, STEPS } from "./scenes.ts";

/** Three control plane nodes: which are stopped, which is the leader, and which is partitioned. */
function fleet({ off = [], leader, cut }: { off?: string[]; leader?: string; cut?: string }) {
  const table = new Map<Key, Entry>();
  const member = { term: 1, last: 9, committed: 9 };
  for (const name of ["cp1", "cp2", "cp3"]) {
    table.set(`node/${name}`, {
      role: "control-plane",
      address: "",
      state: off.includes(name) ? "dead" : "running",
    });
    table.set(`member/${name}`, {
      ...member,
      role: name === leader ? "leader" : "follower",
    } as Entry);
  }
  if (cut) {
    table.set("fault/1", {
      action: "partition",
      targets: [`node/${cut}`],
      since: 0,
      hits: 1,
    } as unknown as Entry);
  }
  return buildFleet(table as Table);
}

/** Returns the requests that a step sends. */
async function requestsFor(
  name: (typeof STEPS)[number]["name"],
  ...[options, isolated]: [Parameters<typeof fleet>[0], string?]
): Promise<string[]> {
  const calls: string[] = [];
  const requests = {
    apply: async () => void calls.push("apply"),
    heal: async () => void calls.push("heal"),
    act: async ({ action, target }: { action: string; target: string }) =>
      void calls.push(`${action} ${target}`),
    inject: async ({ targets }: { targets: string[] }) =>
      void calls.push(`cut ${targets.join(" ")}`),
  } as unknown as Requests;
  const now = fleet(options);
  await runStep(STEPS.find((step) => step.name === name)!, now, getRoles(now, isolated), requests);
  return calls;
}

test("each step reconciles the cluster to its desired state, regardless of the previous state", async () => {
  assert.deepEqual(await requestsFor("write", { leader: "cp1" }), ["apply"]);
  assert.deepEqual(await requestsFor("one", { leader: "cp2" }), ["stop cp2"]);
  assert.deepEqual(await requestsFor("two", { leader: "cp1", off: ["cp2"] }), ["stop cp3"]);
  assert.deepEqual(await requestsFor("cut", { off: ["cp2", "cp3"] }, "cp1"), [
    "start cp2",
    "start cp3",
    "cut cp1 cp2",
    "cut cp1 cp3",
  ]);
  assert.deepEqual(await requestsFor("heal", { leader: "cp2", cut: "cp1" }, "cp1"), ["heal"]);
  assert.deepEqual(await requestsFor("one", { leader: "cp2", off: ["cp1"], cut: "cp3" }), [
    "heal",
    "start cp1",
    "stop cp2",
  ]);
});

test("a step is complete when the cluster reaches the expected state", () => {
  const isShown = (
    name: string,
    options: Parameters<typeof fleet>[0],
    before: Parameters<typeof fleet>[0],
    isolated?: string,
  ) =>
    STEPS.find((step) => step.name === name)!.isShown(
      fleet(options),
      getRoles(fleet(before), isolated),
    );
  assert.ok(!isShown("one", { off: ["cp1"] }, { leader: "cp1" }));
  assert.ok(isShown("one", { off: ["cp1"], leader: "cp3" }, { leader: "cp1" }));
  assert.ok(!isShown("two", { off: ["cp1", "cp2"], leader: "cp3" }, { leader: "cp3" }));
  assert.ok(isShown("two", { off: ["cp1", "cp2"] }, { leader: "cp3" }));
  assert.ok(!isShown("cut", { leader: "cp3", cut: "cp3" }, {}, "cp3"));
  assert.ok(isShown("cut", { leader: "cp1", cut: "cp3" }, {}, "cp3"));
  assert.ok(!isShown("heal", { leader: "cp1", cut: "cp3" }, {}, "cp3"));
  assert.ok(isShown("heal", { leader: "cp1" }, {}, "cp3"));
});
