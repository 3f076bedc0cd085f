import type { Entry } from "@flotilla/raft";
import { decodeCommand, toCommandKind } from "../codec/command.ts";
import type { PublishEntry } from "./state-machine.ts";

/**
 * Maps each member to its data directory id, according to the WAL that was read at startup. These
 * entries are applied only once there is a leader, but the ids must be known before the election: a
 * member that lost its disk has forgotten its votes, so its vote must not count.
 */
export function publishedDataIds(entries: readonly Entry[]): Map<number, string> {
  const known = new Map<number, string>();
  for (const entry of entries) {
    if (
      entry.kind !== "normal" ||
      entry.data[0] === undefined ||
      toCommandKind(entry.data[0]) !== "publish"
    ) {
      continue;
    }
    const { id, dataId } = JSON.parse(decodeCommand(entry.data).payload.toString()) as PublishEntry;
    if (dataId) known.set(Number(id), dataId);
  }
  return known;
}
