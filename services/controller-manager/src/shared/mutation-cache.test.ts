import assert from "node:assert/strict";
import { test } from "node:test";
import { Pods } from "@flotilla/api";
import { MutationCache } from "@flotilla/controller";
import { startControllers } from "../testing/controllers.ts";

test("a write is visible before the cache shows it, and an old copy never replaces a newer one", async () => {
  const c = startControllers([]);
  const informer = c.context.informers.informer(Pods);
  informer.start(c.stop.signal);
  const mutationCache = new MutationCache(informer);

  const [pod] = c.api.seed(Pods, {
    metadata: { name: "a", namespace: "default", finalizers: ["x/y"] },
    spec: { containers: [{ name: "c", image: "i" }] },
  });
  await c.run();
  const before = informer.lister.get("a", "default")!;

  mutationCache.mutation(
    await c.api.patch(
      Pods,
      "a",
      { type: "merge", body: { metadata: { finalizers: [] } } },
      { namespace: "default" },
    ),
  );
  assert.deepEqual(
    informer.lister.get("a", "default")!.metadata.finalizers,
    ["x/y"],
    "the cache is behind",
  );
  assert.deepEqual(mutationCache.latest(before).metadata.finalizers, undefined);

  await c.run();
  assert.deepEqual(
    mutationCache.current([before, pod!]).map(({ metadata }) => metadata.finalizers),
    [undefined, undefined],
  );

  await c.api.delete(Pods, "a", { namespace: "default" });
  await c.run();
  assert.deepEqual(mutationCache.current([before]), []);
  c.stop.abort();
});
