import assert from "node:assert/strict";
import { test } from "node:test";
import type { Pod } from "@flotilla/api";
import { Simulator } from "@flotilla/etcd/virtual/simulator.ts";
import { hollowContents } from "./hollow-contents.ts";
import { HollowRuntime } from "./runtime.ts";

test("a new pod never gets the IP address of a running one", () => {
  const simulator = new Simulator(1);
  const runtime = new HollowRuntime(simulator, "worker1", "10.244.3", { started() {}, ended() {} }, hollowContents(simulator));
  const create = (uid: string) => {
    runtime.createSandbox({ metadata: { name: uid, namespace: "default", uid } } as Pod, 0);
    return runtime.observe(uid).sandboxes[0]!.ips[0];
  };
  const taken = create("running");
  for (let i = 0; i < 600; i++) {
    assert.notEqual(create(`job-${i}`), taken, `pod ${i}`);
    runtime.remove(`job-${i}`);
  }
});
