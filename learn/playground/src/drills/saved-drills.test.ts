import assert from "node:assert/strict";
import { test } from "node:test";
import { type KeyValueStore, NO_STORAGE } from "../labs/storage.ts";
import { type SavedDrill, SavedDrills } from "./saved-drills.ts";

test("the four latest drills are kept, and their clocks run while the tab is closed", async () => {
  const texts = new Map<string, string>();
  const storage: KeyValueStore = {
    ...NO_STORAGE,
    read: async (name) => texts.get(name),
    write: (name, text) => void texts.set(name, text),
    remove: (name) => void texts.delete(name),
  };
  let nowMs = 5000;
  const saved = new SavedDrills(storage, () => nowMs);
  for (const link of "abcade") await saved.write(link, { cluster: { at: 100 } } as SavedDrill);
  nowMs += 60_000;
  const times = await Promise.all(
    [..."abcde"].map(async (link) => (await saved.read(link))?.cluster.at),
  );
  assert.deepEqual(times, [60_100, undefined, 60_100, 60_100, 60_100]);
});
