import { resolve } from "node:path";
import { humanDuration } from "@flotilla/api";
import { rfc3339, siBytes, table } from "@flotilla/base";
import { display } from "@flotilla/cluster-client/command-context.ts";
import { formatFileHint } from "@flotilla/cluster-client/container-hints.ts";
import { type Context, withControl } from "@flotilla/cluster-client/context.ts";
import { addContext } from "@flotilla/cluster-client/context-files.ts";
import { UsageError } from "@flotilla/cluster-client/errors.ts";
import { common, count, DISCARD_HELP } from "@flotilla/portable-commands/common.ts";
import { ControlService } from "@flotilla/rpc/control";
import type { Command } from "commander";

/** Adds the commands snapshot save, restore, ls, keep, rm and export. */
export function snapshotCommands(program: Command, context: Context): void {
  const group = program.command("snapshot").summary("Save, restore and export a whole cluster");

  common(group.command("save <snapshot>"))
    .summary("Save etcd, volumes, images and the nodes' files")
    .description(
      "Saves etcd, the volumes, the images and the nodes' files as they are at one instant. Pods are paused during the copy.",
    )
    .option(
      "--skip-external-volumes",
      "save the cluster without the PersistentVolumes whose data is outside of its nodes",
    )
    .action((name: string, options) =>
      withControl(context, options, ({ control }) => {
        const request = { name, skipExternalVolumes: options.skipExternalVolumes === true };
        return control.callWithProgress(ControlService.saveSnapshot, request, display(context));
      }),
    );

  common(group.command("restore <snapshot>"))
    .summary("Return the cluster to a snapshot")
    .description(
      "Verifies the snapshot, saves the current state as an undo snapshot, restarts all nodes from the snapshot, and waits for the pods that were Ready. The snapshot is kept.",
    )
    .option(
      "--in-place",
      "restart only the pods outside kube-system, and reboot only if more has changed",
    )
    .option("-n, --namespace <namespace>", "restore only this namespace, in place")
    .option("--discard", DISCARD_HELP)
    .option("--timeout <seconds>", "how long to wait for the cluster", count(1, 86_400), 120)
    .action((name: string, options) =>
      withControl(context, options, async ({ control, settings }) => {
        // An unset variable in a script must not restore the whole cluster.
        if (options.namespace === "") throw new UsageError("--namespace must not be empty");

        const { inPlace = false, namespace = "" } = options;
        const request = {
          name,
          timeoutMs: options.timeout * 1000,
          discard: options.discard === true,
          inPlace,
          namespace,
        };
        await control.callWithProgress(ControlService.restoreSnapshot, request, display(context));
        // A cluster that was stopped may have another port now.
        const { yaml } = await control.call(ControlService.kubeconfig, {});
        await addContext(context, settings, yaml, "never");
      }),
    );

  common(group.command("ls"))
    .summary("List the cluster's snapshots")
    .action((options) =>
      withControl(context, options, async ({ control, settings }) => {
        const { snapshots, damaged } = await control.call(ControlService.listSnapshots, {});
        for (const { message } of damaged) context.printErr(`Warning: ${message}\n`);
        if (settings.output === "json") {
          const items = snapshots.map(({ name, createdMs, sizeBytes, nodes, undoes }) => ({
            name,
            created: rfc3339(createdMs),
            sizeBytes,
            nodes,
            undoes,
          }));
          return context.print(`${JSON.stringify(items, null, 2)}\n`);
        }
        if (snapshots.length === 0) {
          return context.printErr(
            "No snapshots found. Create one with: flotilla snapshot save NAME\n",
          );
        }
        const age = (createdMs: number) => humanDuration(context.clock.now() - createdMs);
        const rows = snapshots.map(({ name, nodes, sizeBytes, createdMs, undoes = "" }) => [
          name,
          String(nodes),
          siBytes(sizeBytes),
          age(createdMs),
          undoes,
        ]);
        context.print(table([["NAME", "NODES", "SIZE", "AGE", "UNDOES"], ...rows]));
      }),
    );

  common(group.command("keep <snapshot>"))
    .summary("Keep an undo snapshot from being deleted automatically")
    .action((name: string, options) =>
      withControl(context, options, async ({ control }) => {
        await control.call(ControlService.keepSnapshot, { name });
        context.printErr(`Snapshot "${name}" stays until you delete it.\n`);
      }),
    );

  common(group.command("rm <snapshot...>"))
    .summary("Delete snapshots")
    .action((names: string[], options) =>
      withControl(context, options, async ({ control }) => {
        for (const name of names) {
          await control.call(ControlService.removeSnapshot, { name });
          context.printErr(`Snapshot "${name}" deleted.\n`);
        }
      }),
    );

  common(group.command("export <snapshot> [file]"))
    .summary("Write a snapshot to a file, for `up --from`")
    .description(
      "Writes a snapshot to a new file (default: SNAPSHOT.tar.zst), from which `up --from` creates a clone. The file has all Secrets and the data of all volumes, but not the cluster's keys and certificates.",
    )
    .action((name: string, file: string | undefined, options) =>
      withControl(context, options, async ({ control }) => {
        const path = resolve(file ?? `${name}.tar.zst`);
        await control.callWithProgress(
          ControlService.exportSnapshot,
          { name, path },
          display(context),
        );
        context.printErr(formatFileHint(context.hostEnv, path));
      }),
    );
}
