import { join } from "node:path";
import type { Layout } from "@flotilla/cluster-spec";
import { componentEnv, type Install, nodeCommand } from "@flotilla/cluster-spec";
import type { BasePorts } from "@flotilla/process";
import { Supervised } from "@flotilla/supervisor";
import { soleName } from "./singleton-lock.ts";

/** Makes the process that starts flotillad again when it dies. @param command the command line that started this flotillad */
export function createWatchdog(layout: Layout, install: Install, command: readonly string[], ports: BasePorts): Supervised {
  return new Supervised(
    {
      component: "watchdog",
      argv: () => [
        ...nodeCommand(install, "watchdog"),
        `--name=${soleName(layout.state)}`,
        `--command=${JSON.stringify(command)}`,
        `--log-file=${join(layout.logs, "flotillad.log")}`,
      ],
      env: componentEnv(install),
      logFile: join(layout.logs, "watchdog.log"),
      recordFile: join(layout.run, "watchdog.json"),
    },
    ports,
  );
}
