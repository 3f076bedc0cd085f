import assert from "node:assert/strict";
import { test } from "node:test";
import { ApiServerService } from "./api-replies.ts";
import { ApiService } from "./gen/flotilla/api/v1/api.ts";

test("replies have the same bytes as those of the generated encoders", () => {
  // The sizes at which a length needs another byte.
  const objects = [0, 1, 115, 127, 128, 16_375, 16_384].map((size) => Buffer.alloc(size, "x"));
  for (const object of objects) {
    const reply = { object, warnings: ["", "größer"] };
    assert.deepEqual(
      ApiServerService.get.responseSerialize(reply),
      ApiService.get.responseSerialize(reply),
    );
  }

  const list = {
    resourceVersion: "7",
    continue: "x".repeat(300),
    remainingItemCount: 2 ** 33,
    items: objects,
  };
  assert.deepEqual(
    ApiServerService.list.responseSerialize(list),
    ApiService.list.responseSerialize(list),
  );

  const watch = { events: objects.map((object) => ({ type: "MODIFIED", object })) };
  assert.deepEqual(
    ApiServerService.watch.responseSerialize(watch),
    ApiService.watch.responseSerialize(watch),
  );
});
