import { spawn } from "node:child_process";
import { join } from "node:path";
import type { Context } from "@flotilla/cluster-client/context.ts";
import { contextFiles, getAdminKubeconfig } from "@flotilla/cluster-client/context-files.ts";
import { resolveLanguage } from "@flotilla/cluster-client/language.ts";
import { readSettings } from "@flotilla/cluster-client/settings.ts";
import type { OptionValues } from "commander";

/** Spawns the lab runner or the drill runner on the user's terminal. Resolves to its exit code. */
export function spawnRunner(
  { hostEnv }: Context,
  runner: "lab-runner" | "drill-runner",
  options: OptionValues,
  ownFlags: Record<string, string | boolean>,
): Promise<number> {
  const settings = readSettings(options as Parameters<typeof readSettings>[0], hostEnv);

  // The dashboard's terminals use the last file.
  const kubeconfigs = [
    settings.kubeconfigFiles.join(":"),
    ...contextFiles(settings),
    getAdminKubeconfig(settings),
  ];
  const flags = {
    ...ownFlags,
    language: resolveLanguage(options["language"], hostEnv.locale),
    student: options["student"] ?? "",
    "state-dir": settings.stateDir,
    "cluster-name": settings.name,
    kubeconfigs: JSON.stringify([...new Set(kubeconfigs)]),
    program: hostEnv.command,
    "selection-flags": settings.selectionFlags.join(" "),
    json: settings.output === "json",
  };
  const flagArgs = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);

  return new Promise((done, reject) => {
    const child = spawn(process.execPath, [join(hostEnv.dist, `${runner}.mjs`), ...flagArgs], {
      stdio: "inherit",
    });
    // The terminal sends Ctrl-C to both processes. The runner then prints how to continue.
    process.on("SIGINT", () => {});
    child.on("error", reject);
    child.on("exit", (code) => done(code ?? 1));
  });
}
