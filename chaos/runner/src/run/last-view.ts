import { renameSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { errorMessage, type Logger } from "@flotilla/base";

/**
 * Returns a function that replaces `last.view`, the part of the report that the dashboard shows
 * next to `last.log`. Call it after `lastLog`. When a newer experiment has taken over that file,
 * the function does nothing.
 */
export function lastView(
  dir: string,
  log: Logger,
): (view: { style: string; html: string }) => void {
  const inodeOfLog = () => statSync(join(dir, "last.log"), { throwIfNoEntry: false })?.ino;
  const own = inodeOfLog();
  const file = join(dir, "last.view");
  return (view) => {
    try {
      if (inodeOfLog() !== own) return;
      writeFileSync(`${file}.tmp`, JSON.stringify(view));
      renameSync(`${file}.tmp`, file);
    } catch (error) {
      // Some experiments fill the disk on purpose.
      log.debug("can't update the dashboard's view", { error: errorMessage(error) });
    }
  };
}
