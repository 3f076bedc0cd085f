import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryFiles } from "./memory-files.ts";

test("finished recording segments are compressed and read back unchanged, also after saving", async () => {
  const text = '{"at":1,"key":"pod/default/web"}\n'.repeat(1000);
  const files = new MemoryFiles();
  const events = files.of("events");
  for (const line of text.match(/.*\n/g)!) events.append(1, line);
  events.append(2, "new\n");
  const sizeBytes = await events.pack(1);
  assert.ok(sizeBytes < text.length / 10, `${sizeBytes} bytes`);
  assert.deepEqual(events.list(), [
    { start: 1, bytes: sizeBytes },
    { start: 2, bytes: 4 },
  ]);
  const after = new MemoryFiles(JSON.parse(JSON.stringify(files.save()))).of("events");
  for (const item of [events, after]) {
    assert.equal(await item.read(1), text);
    assert.equal(await item.read(2), "new\n");
  }
});

test("a file that is removed while it is being compressed doesn't come back", async () => {
  const events = new MemoryFiles().of("events");
  events.append(1, "old\n");
  const packed = events.pack(1);
  events.remove(1);
  await packed;
  assert.deepEqual(events.list(), []);
});
