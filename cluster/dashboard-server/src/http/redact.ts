// What browsers don't see during a drill.
import { type Frame, getEntryType, type Key, listEntries, type Table } from "@flotilla/recording";

export const isTableLocked = (table: Table): boolean =>
  listEntries(table, "cluster").next().value?.[1].isLocked === true;

/** Returns a frame without its events and injected faults. */
export function redact(frame: Frame): Frame {
  const entries = Object.entries(frame.entries).filter(
    ([key]) => getEntryType(key as Key) !== "fault",
  );
  return { ...frame, entries: Object.fromEntries(entries), events: [] };
}
