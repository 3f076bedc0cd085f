import { join } from "node:path";
import { HostLoad, loadText } from "@flotilla/process";
import { fileArchive } from "../host/file-archive.ts";
import { findLab, labDirs, loadLab } from "../host/lab-dirs.ts";
import { runSolution } from "../run/play.ts";
import type { Command } from "./command.ts";

/** Runs the solutions of labs and reports failures. This command is for authors. */
export const test: Command = async ({ labEnv, screen, signal }) => {
  const { args, labs, language, limitMs } = labEnv.config;
  const dirs = args.length > 0 ? args.map((query) => findLab(labs, query)) : labDirs(labs);
  const { clock } = labEnv.deps;
  const archive = fileArchive(join(labEnv.dir, "tests"));

  let failed = 0;
  for (const dir of dirs) {
    const found = loadLab(dir, language);
    const beganMs = clock.monotonic();
    const load = new HostLoad(clock);
    const problem = await runSolution(labEnv, found, { archive, limitMs, signal }).catch(
      (error: Error) => error.message,
    );
    load.stop();

    const busy =
      problem && load.summary().isBusy
        ? `inconclusive, since the host was busy (${loadText(load.summary())}): `
        : "";
    const seconds = ((clock.monotonic() - beganMs) / 1000).toFixed(1);
    screen.raw(
      `${problem ? "✗" : "✓"} ${found.lab.name} (${seconds} s)${problem ? `: ${busy}${problem}` : ""}\n`,
    );
    if (problem) failed++;
    if (signal.aborted) break;
  }

  return failed > 0 ? 1 : 0;
};
