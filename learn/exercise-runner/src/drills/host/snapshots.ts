import { type Clock, rfc3339 } from "@flotilla/base";
import { type Channel, Code, RpcError } from "@flotilla/rpc";
import { ControlService } from "@flotilla/rpc/control";
import type { Snapshots } from "../drill/environment.ts";
import { ConsentError } from "../errors.ts";

const RESTORE_TIMEOUT_MS = 300_000;

export function hostSnapshots(clock: Clock, control: Channel): Snapshots {
  const list = () => control.call(ControlService.listSnapshots, {});

  return {
    areSupported: async () => (await list()).supported,

    async save() {
      const name = `drill-${rfc3339(clock.now()).replaceAll(/[-:]/g, "")}`;
      try {
        // Neither a drill nor a restore touches the data of external volumes.
        for await (const _ of control.replies(ControlService.saveSnapshot, {
          name,
          skipExternalVolumes: true,
        })) {
        } // the stream closes when it is done
        return { name };
      } catch (error) {
        if (error instanceof RpcError && error.code === Code.FAILED_PRECONDITION) {
          return { refusal: error.message };
        }
        throw error;
      }
    },

    async restore(name, discard, { onSaved, onExpired }) {
      try {
        const progress = control.replies(ControlService.restoreSnapshot, {
          name,
          discard,
          // Drills also break what only a reboot repairs, such as a node's firewall.
          inPlace: false,
          namespace: "",
          timeoutMs: RESTORE_TIMEOUT_MS,
        });
        for await (const { undoSnapshot, expiredSnapshot } of progress) {
          if (undoSnapshot) onSaved(undoSnapshot);
          if (expiredSnapshot) onExpired(expiredSnapshot);
        }
      } catch (error) {
        if (!(error instanceof RpcError) || error.code !== Code.ABORTED) throw error;
        // The learner gets the rest of the message in their own language.
        const reason = /saved first \((.*)\)$/s.exec(error.message)?.[1] ?? error.message;
        throw new ConsentError("discard", (messages) => messages.restoreDiscards(reason), {
          cause: error,
        });
      }
    },

    async remove(name) {
      const { snapshots } = await list();
      if (snapshots.some((each) => each.name === name)) {
        await control.call(ControlService.removeSnapshot, { name });
      }
    },
  };
}
