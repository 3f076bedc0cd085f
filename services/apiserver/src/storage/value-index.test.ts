import assert from "node:assert/strict";
import { test } from "node:test";
import { seededRandom } from "@flotilla/base";
import { entryOfStored } from "./entry.ts";
import { WatchCache } from "./watch-cache.ts";

const entry = (key: string, revision: number, labels: Record<string, string>) =>
  entryOfStored(
    key,
    Buffer.from(JSON.stringify({ kind: "Pod", apiVersion: "v1", metadata: { name: key, labels } })),
    revision,
  );

test("a label index lookup finds the same objects as a full scan, after any changes", () => {
  const random = seededRandom(1);
  const pick = (count: number) => Math.floor(random.next() * count);
  const cache = new WatchCache(0);

  for (let revision = 1; revision < 2_000; revision++) {
    const key = `/pods/${pick(2)}/${pick(30)}`;
    if (pick(3) === 0) {
      cache.remove(key, revision);
    } else {
      cache.put(
        entry(
          key,
          revision,
          pick(4) === 0 ? {} : { [`label-${pick(12)}`]: String(pick(2)), app: String(pick(3)) },
        ),
      );
    }
    if (pick(5) > 0) continue;

    const prefix = `/pods/${pick(2)}/`;
    const label = pick(2) === 0 ? "app" : `label-${pick(12)}`;
    const value = String(pick(3));
    const after = pick(2) === 0 ? "" : `${prefix}${pick(30)}`;
    const all = [...cache.scan(prefix, after)].filter(
      ({ object }) => object.metadata.labels?.[label] === value,
    );
    assert.deepEqual([...cache.lookUp({ label, value }, prefix, after)], all);
  }
});
