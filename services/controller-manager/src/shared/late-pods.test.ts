import assert from "node:assert/strict";
import { test } from "node:test";
import {
  ControllerRevisions,
  DaemonSets,
  type Node,
  Nodes,
  Pods,
  type ResourceType,
  StatefulSets,
  type Stored,
} from "@flotilla/api";
import type { GetOptions, WatchOptions } from "@flotilla/client";
import { FakeApiClient } from "@flotilla/client/fake/index.ts";
import { FakeClock } from "@flotilla/testing";
import { startDaemonSetController } from "../daemonset/controller.ts";
import { startStatefulSetController } from "../statefulset/controller.ts";
import { startControllers } from "../testing/controllers.ts";

/**
 * New pods and revisions only reach the caches while a controller reads a revision, which is in the
 * middle of a reconciliation.
 */
class LateWatches extends FakeApiClient {
  readonly caughtUp = Promise.withResolvers<void>();

  override async *watch<T>(type: ResourceType<T>, options?: WatchOptions) {
    for await (const event of super.watch(type, options)) {
      if (type.resource === Pods.resource || type.resource === ControllerRevisions.resource) {
        await this.caughtUp.promise;
      }
      yield event;
    }
  }

  override async get<T>(
    type: ResourceType<T>,
    name: string,
    options?: GetOptions,
  ): Promise<Stored<T>> {
    if (type.resource === ControllerRevisions.resource) {
      this.caughtUp.resolve();
      await new Promise(setImmediate);
    }
    return super.get(type, name, options);
  }
}

const CONTROLLERS = [
  [DaemonSets, startDaemonSetController],
  [StatefulSets, startStatefulSetController],
] as const;

for (const [type, start] of CONTROLLERS) {
  test(`a ${type.kind} doesn't create its pod again if that reaches the cache during a reconciliation`, async (t) => {
    const clock = new FakeClock();
    const api = new LateWatches(clock);
    const c = startControllers([start], {}, { clock, api });
    t.after(() => c.stop.abort());
    api.seed(Nodes, { metadata: { name: "n1" }, spec: {} } as Node);
    await c.run();

    const labels = { app: "a" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "a" }] } };
    const set = {
      metadata: { name: "a", namespace: "default" },
      spec: { selector: { matchLabels: labels }, template },
    };
    await api.create<unknown>(type, set);
    await c.run();

    await api.patch<unknown>(
      type,
      "a",
      { type: "merge", body: { spec: { minReadySeconds: 1 } } },
      { namespace: "default" },
    );
    await new Promise(setImmediate);
    await c.run();

    assert.ok(
      api.actions.some(
        ({ verb, resource }) => verb === "get" && resource === ControllerRevisions.resource,
      ),
    );
    assert.deepEqual(
      api.writes("pods").map(({ verb }) => verb),
      ["create"],
    );
  });
}
