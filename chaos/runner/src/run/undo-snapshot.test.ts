import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "@flotilla/process";
import { Channel, Code, RpcError } from "@flotilla/rpc";
import type { RestoreSnapshotRequest } from "@flotilla/rpc/control";
import { connectControl } from "./control.ts";
import { UndoSnapshot } from "./undo-snapshot.ts";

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
  const restore = async ({ discard }: { discard: boolean }) => {
    const printed: string[] = [];
    const undo = new UndoSnapshot({ discard, program: "flotilla --name a" }, (text) =>
      printed.push(text),
    );
    const control = connectControl("/nonexistent", systemClock, undo);
    await control.restoreSnapshot("base", t.signal).finally(control.close);
    return printed.join("");
  };

  assert.match(
    await restore({ discard: false }),
    /Bring it back with: flotilla --name a snapshot restore undo-1\n$/,
  );

  canSave = false;
  await assert.rejects(restore({ discard: false }), /etcd has no leader.*--discard/);
  assert.equal(await restore({ discard: true }), "");
});

test("all restores of one command save one undo snapshot", async (t) => {
  let saved = 0;
  t.mock.method(
    Channel.prototype,
    "replies",
    async function* (_method: unknown, { discard }: RestoreSnapshotRequest) {
      if (!discard) yield { undoSnapshot: `undo-${++saved}`, message: "" };
    },
  );
  const undo = new UndoSnapshot({ discard: false, program: "flotilla" }, () => {});
  const control = connectControl("/nonexistent", systemClock, undo);
  t.after(control.close);

  await control.saveBeforeUpgrade(t.signal);
  await control.upgrade("1.35.0", () => {}, t.signal);
  for (let run = 0; run < 3; run++) await control.restoreSnapshot("base", t.signal);
  assert.equal(saved, 1);
});
