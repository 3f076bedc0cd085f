import { Steps, streamHandler, unaryHandler } from "@flotilla/control";
import { UsageError } from "@flotilla/control/errors.ts";
import type { Handlers } from "@flotilla/rpc";
import type { ControlService } from "@flotilla/rpc/control";
import type { Daemon } from "../daemon/index.ts";
import { snapshotProblem } from "../snapshots/index.ts";

/** Creates the handlers of the snapshot RPCs. */
export function snapshotHandlers(daemon: Daemon): Handlers<typeof ControlService> {
  const { clock } = daemon.deps;

  return {
    saveSnapshot: streamHandler((request, send, canceled) =>
      daemon.saveSnapshot(request, new Steps(clock, send), canceled),
    ),
    restoreSnapshot: streamHandler((request, send, canceled) =>
      daemon.restoreSnapshot(request, { steps: new Steps(clock, send), canceled }),
    ),
    saveBeforeUpgrade: streamHandler((_request, send, canceled) =>
      daemon.saveBeforeUpgrade({ steps: new Steps(clock, send), canceled }),
    ),
    exportSnapshot: streamHandler((request, send, canceled) =>
      daemon.exportSnapshot(request, new Steps(clock, send), canceled),
    ),
    exportForTemporary: streamHandler(async (request, send, canceled) => {
      const steps = new Steps(clock, (progress) => send({ progress, images: [] }));
      const images = await daemon.exportForTemporary(request, steps, canceled);
      send({ progress: undefined, images });
    }),
    listSnapshots: unaryHandler(() => {
      const { snapshots, damaged } = daemon.snapshots.store.list();
      return {
        snapshots: snapshots.map(({ name, createdMs, sizeBytes, spec, undoes }) => ({
          name,
          createdMs,
          sizeBytes,
          nodes: spec.nodes.length,
          undoes,
        })),
        damaged: damaged.map(({ snapshot, message }) => ({ name: snapshot, message })),
        supported: snapshotProblem(daemon.cluster().spec, daemon.snapshots.isRoot) === undefined,
      };
    }),
    keepSnapshot: unaryHandler(async ({ name }) => {
      await daemon.keepSnapshot(name);
      return {};
    }),
    removeSnapshot: unaryHandler(async ({ name }) => {
      await daemon.removeSnapshot(name);
      return {};
    }),
    clone: streamHandler((request, send, canceled) => {
      if (!request.cluster) throw new UsageError("cluster is missing");
      return daemon.up(request.cluster, {
        timeoutMs: request.timeoutMs,
        discard: request.discard,
        steps: new Steps(clock, send),
        canceled,
        source: {
          path: request.path,
          allowHostAccess: request.cluster.allowHostAccess === true,
          canceled,
        },
      });
    }),
  };
}
