import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import type { Pod } from "./pod.ts";
import { buildUserNamespace } from "./user-ids.ts";

test("each pod with a user namespace gets a distinct, stable ID range, which is freed with its directory", () => {
  const root = mkdtempSync(join(tmpdir(), "flotilla-user-ids-"));
  const first = (uid: string, hostUsers = false) =>
    buildUserNamespace(
      {
        metadata: { name: uid, namespace: "default", uid },
        spec: { containers: [], hostUsers },
      } as Pod,
      root,
    )?.uids[0]?.hostId;
  mkdirSync(join(root, "old"));
  assert.deepEqual(
    [first("a"), first("b"), first("a"), first("c", true)],
    [65_536, 131_072, 65_536, undefined],
  );
  rmSync(join(root, "a"), { recursive: true });
  assert.deepEqual([first("d"), first("e")], [65_536, 196_608]);
  rmSync(root, { recursive: true });
});
