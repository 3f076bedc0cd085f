import assert from "node:assert/strict";
import { test } from "node:test";
import * as cri from "@flotilla/rpc/cri";
import { FakeRuntime } from "../testing/fake-runtime.ts";
import { multiplexRuntimes } from "./multiplexer.ts";

/** A runtime whose IDs are prefixed with its name, since those of two fakes would collide. */
class Named extends FakeRuntime {
  private readonly prefix: string;
  constructor(prefix: string) {
    super();
    this.prefix = prefix;
  }
  override async runPodSandbox(config: cri.PodSandboxConfig, handler: string): Promise<string> {
    const id = await super.runPodSandbox(config, handler);
    const sandbox = this.sandboxes.get(id)!;
    this.sandboxes.delete(id);
    this.sandboxes.set(`${this.prefix}-${id}`, { ...sandbox, id: `${this.prefix}-${id}` });
    return `${this.prefix}-${id}`;
  }
}

const config = (name: string) =>
  cri.PodSandboxConfig.create({ metadata: { name, namespace: "default", uid: name, attempt: 0 } });

test("pods run in the runtime of their handler, and are found there again by another kubelet", async () => {
  const main = new Named("main");
  const plain = new Named("plain");
  const before = multiplexRuntimes(main, new Map([["process", plain]]));
  const ids = [
    await before.runPodSandbox(config("a"), ""),
    await before.runPodSandbox(config("b"), "process"),
  ];
  assert.deepEqual([main.sandboxes.size, plain.sandboxes.size], [1, 1]);

  const after = multiplexRuntimes(main, new Map([["process", plain]]));
  await after.stopPodSandbox(ids[1]!);
  assert.deepEqual(
    [main, plain].map(({ sandboxes }) => [...sandboxes.values()][0]!.ready),
    [true, false],
  );
  assert.deepEqual(
    (await after.listPodSandboxes()).map(({ id }) => id),
    ids,
  );
  await assert.rejects(after.podSandboxStatus("unknown"), /not found/);
});

test("the node is only ready if all runtimes are", async () => {
  const main = new Named("main");
  const plain = new Named("plain");
  plain.status = async () =>
    cri.StatusResponse.create({
      status: {
        conditions: [{ type: "NetworkReady", status: false, reason: "Down", message: "" }],
      },
    });
  const { status } = await multiplexRuntimes(main, new Map([["process", plain]])).status();
  assert.deepEqual(
    status!.conditions.map((c) => [c.type, c.status]),
    [
      ["RuntimeReady", true],
      ["NetworkReady", false],
    ],
  );
});
