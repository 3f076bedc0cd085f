import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import { Channel, Code, RpcError } from "@flotilla/rpc";
import type { RestoreSnapshotRequest } from "@flotilla/rpc/control";
import { connectControl } from "./control.ts";
import { UndoSnapshots } from "./undo-snapshots.ts";

test("a restore says how to undo it, and replaces a cluster that can't be saved only with --discard", async (t) => {
  let canSave = true;
  t.mock.method(
    Channel.prototype,
    "replies",
    async function* (_method: unknown, { discard }: RestoreSnapshotRequest) {
      if (discard) return;
      if (!canSave) throw new RpcError(Code.ABORTED, "etcd has no leader");
      yield { undoSnapshot: "undo-1", message: "" };
    },
  );
  const restore = async (discard: boolean) => {
    const printed: string[] = [];
    const undo = new UndoSnapshots({ discard, program: "flotilla --name a" }, (text) =>
      printed.push(text),
    );
    const control = connectControl("/nonexistent", systemClock, undo);
    await control.restoreSnapshot("base", t.signal).finally(control.close);
    return printed.join("");
  };

  assert.match(
    await restore(false),
    /Bring it back with: flotilla --name a snapshot restore undo-1\n$/,
  );

  canSave = false;
  await assert.rejects(restore(false), /not restored.*etcd has no leader.*--discard/);
  assert.equal(await restore(true), "");
});
