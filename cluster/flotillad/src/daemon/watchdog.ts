import { join } from "node:path";
import type { Layout } from "@flotilla/cluster-spec";
import { componentEnv, type Install, nodeCommand } from "@flotilla/cluster-spec";
import type { BaseDeps } from "@flotilla/process";
import { Supervised } from "@flotilla/supervisor";
import { singletonLockName } from "./singleton-lock.ts";

/**
 * Creates the process that restarts flotillad after a crash.
 * @param command the command line that started this flotillad
 */
export function createWatchdog(
  layout: Layout,
  install: Install,
  command: readonly string[],
  deps: BaseDeps,
): Supervised {
  return new Supervised(
    {
      component: "watchdog",
      argv: () => [
        ...nodeCommand(install, "watchdog"),
        `--name=${singletonLockName(layout.state)}`,
        `--command=${JSON.stringify(command)}`,
        `--log-file=${join(layout.logs, "flotillad.log")}`,
      ],
      env: componentEnv(install),
      logFile: join(layout.logs, "watchdog.log"),
      recordFile: join(layout.run, "watchdog.json"),
    },
    deps,
  );
}
