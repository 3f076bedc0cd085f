import { createHash } from "node:crypto";
import { encode } from "@flotilla/rpc";
import * as rpc from "@flotilla/rpc/etcd";
import type { Router, StreamCall } from "@flotilla/rpc/transport";
import { buildBuckets, versionsByRevision } from "../restore/backend.ts";
import { boltSize, writeBolt } from "../restore/bolt/writer.ts";
import { type ApiContext, buildResponseHeader } from "./context.ts";

/**
 * Serves Maintenance.Snapshot. The state is streamed in etcd's bbolt format, so that etcdctl can
 * inspect it and etcd can restore it. The last 32 bytes are the SHA-256 of everything before.
 */
export function serveSnapshot(router: Router, c: ApiContext): void {
  router.streaming(
    "/etcdserverpb.Maintenance/Snapshot",
    (call) => {
      const client = { closed: false, wake: () => {} };
      call.onDrain = () => client.wake();
      call.onClose = () => {
        client.closed = true;
        client.wake();
      };
      call.onMessage = () =>
        c.access.run(call, (authInfo) => {
          c.replica.stateMachine.auth.requireAdmin(authInfo);
          stream(c, call, client).catch((error) => call.fail(error));
        });
    },
    "server_stream",
  );
}

async function stream(
  c: ApiContext,
  call: StreamCall,
  client: { closed: boolean; wake: () => void },
): Promise<void> {
  const { stateMachine } = c.replica;
  const yieldToEventLoop = () =>
    new Promise<void>((resolve) => void c.clock.setTimeout(resolve, 0));

  const send = async (blob: Buffer, remainingBytes: number) => {
    call.send(
      encode(rpc.SnapshotResponse, { header: buildResponseHeader(c), remainingBytes, blob }),
    );
    if (call.writable || client.closed) return yieldToEventLoop();
    await new Promise<void>((resolve) => {
      client.wake = resolve;
    });
  };

  // Versions of keys are immutable, and `hold` keeps them from being compacted. So the snapshot
  // stays consistent during later writes.
  const release = stateMachine.store.hold();
  try {
    const buckets = buildBuckets(stateMachine, versionsByRevision(stateMachine.store));

    const hash = createHash("sha256");
    let remaining = boltSize(buckets);
    for (const chunk of writeBolt(buckets)) {
      hash.update(chunk);
      remaining -= chunk.length;
      await send(chunk, remaining);
      if (client.closed) return;
    }

    await send(hash.digest(), 0);
    call.end();
  } finally {
    release();
  }
}
