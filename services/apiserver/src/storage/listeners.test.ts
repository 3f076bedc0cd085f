import assert from "node:assert/strict";
import { test } from "node:test";
import { entryOfStored } from "./entry.ts";
import type { Scope } from "./listeners.ts";
import { WatchCache } from "./watch-cache.ts";

const pod = (name: string, revision: number, nodeName?: string) =>
  entryOfStored(
    `/pods/${name}`,
    Buffer.from(
      JSON.stringify({ kind: "Pod", apiVersion: "v1", metadata: { name }, spec: { nodeName } }),
    ),
    revision,
  );

function listen(cache: WatchCache, scope: Scope) {
  const revisions: number[] = [];
  return { revisions, stop: cache.subscribe(0, ({ revision }) => revisions.push(revision), scope) };
}

test("a listener with a scope hears of the objects that enter, stay in or leave it, and of no others", () => {
  const cache = new WatchCache(0);
  const listeners = [
    { nodeName: "" },
    { nodeName: "n1" },
    { nodeName: "n2" },
    { key: "/pods/b" },
  ].map((scope) => listen(cache, scope));
  cache.put(pod("a", 1));
  cache.put(pod("a", 2, "n1"));
  cache.put(pod("b", 3, "n2"));
  cache.put(pod("a", 4, "n1"));
  assert.deepEqual(
    cache.lookUp({ nodeName: "n1" }, "/pods/").map(({ key }) => key),
    ["/pods/a"],
  );
  cache.remove("/pods/a", 5);
  assert.deepEqual(
    listeners.map(({ revisions }) => revisions),
    [[1, 2], [2, 4, 5], [3], [3]],
  );
  assert.equal(cache.watchers, 4);
  for (const { stop } of listeners) stop();
  assert.equal(cache.watchers, 0);
});
