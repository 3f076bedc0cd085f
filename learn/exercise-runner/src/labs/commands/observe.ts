import { existsSync } from "node:fs";
import { join } from "node:path";
import { tryLock } from "@flotilla/process/file-lock.ts";
import { observeLab } from "../observe/observer.ts";
import type { Command } from "./command.ts";

/** Runs the observer of the lab in progress. The other subcommands start this one. */
export const observe: Command = async ({ labEnv, signal }) => {
  if (!labEnv.activeLab()) return 0;
  const release = tryLock(join(labEnv.dir, "observer.lock"), "exclusive");
  if (!release) return 0;
  try {
    await observeLab(labEnv, {
      publish: (report) => labEnv.observer.writeReport(report),
      shouldStop: () => signal.aborted || !existsSync(labEnv.controlSocket),
    });
  } finally {
    release();
  }
  return 0;
};
