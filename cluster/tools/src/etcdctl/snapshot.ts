import { MaintenanceService } from "@flotilla/rpc/etcd";
import type { Command } from "commander";
import type { Add } from "./command.ts";

/** Adds `snapshot save`. */
export function addSnapshotCommand(program: Command, add: Add): void {
  const snapshot = program.command("snapshot").summary("Manages etcd node snapshots");
  add(
    snapshot,
    "save <filename>",
    "Stores an etcd node backend snapshot to a given file",
    async ({ client, print, save }, [file = ""]) => {
      const channel = await client.connected();
      async function* chunks() {
        for await (const { blob } of channel.replies(MaintenanceService.snapshot, {})) yield blob;
      }
      await save(file, chunks());
      print(`Snapshot saved at ${file}\n`);
    },
  );
}
