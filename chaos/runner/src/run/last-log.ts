import { mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";

/** Returns a function that also writes into the file `last.log`, where the live page reads it. An older run keeps its own file, which nobody reads any longer. */
export function lastLog(folder: string, print: (text: string) => void): (text: string) => void {
  const file = join(folder, "last.log");
  mkdirSync(folder, { recursive: true });
  rmSync(file, { force: true });
  const log = openSync(file, "w");
  return (text) => {
    print(text);
    try {
      writeSync(log, text);
    } catch {
      // No error of this copy may end an experiment, and the text has been printed. Some experiments fill the disk on purpose.
    }
  };
}
