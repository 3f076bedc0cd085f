import { spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import { clusterLayout } from "@flotilla/cluster-spec";
import type { DashboardOptions } from "@flotilla/dashboard-server";
import { type BaseDeps, type Component, replaceFile } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { isAlive } from "@flotilla/process/proc.ts";
import { readRecord, Supervised, terminateProcess, writeRecord } from "@flotilla/supervisor";
import { type HostActor, startControlServer } from "./control/index.ts";
import { openHostDashboard } from "./dashboard/dashboard.ts";
import { hostInstall } from "./install.ts";
import { CLUSTER, type HostLayout } from "./layout.ts";
import { readNode } from "./node-file.ts";
import { nodeProcesses } from "./processes.ts";

const UNIT = "flotilla-node";
const UNIT_FILE = `/etc/systemd/system/${UNIT}.service`;
const GRACE_MS = 5_000;
const KEEP_ALIVE_MS = 3_600_000;

const hasSystemd = (): boolean => existsSync("/run/systemd/system");
const command = (layout: HostLayout): string[] => {
  const { node, dist } = hostInstall(layout);
  return [node, "--max-old-space-size=256", join(dist, "bootstrap.mjs"), "run"];
};

/** With KillMode=process, pods keep running while the unit restarts. */
export const unitText = (layout: HostLayout): string => `[Unit]
Description=Keeps this host's kubelet and container runtime running (flotilla join)
Wants=network-online.target
After=network-online.target

[Service]
ExecStart=${command(layout).join(" ")}
Restart=always
RestartSec=1
KillMode=process

[Install]
WantedBy=multi-user.target
`;

/** The control API's socket on control plane hosts. The CLI has a copy of this path. */
const HOST_SOCKET = "/run/flotilla/control.sock";

/** Supervises the node's processes. They survive this process, and the next supervisor adopts them. */
export function createSupervisor(layout: HostLayout, node: string, deps: BaseDeps, dashboardOptions: DashboardOptions = {}): Component {
  mkdirSync(layout.run, { recursive: true });
  mkdirSync(layout.logs, { recursive: true });
  for (const spec of nodeProcesses(layout)) new Supervised(spec, deps).start();
  if (!existsSync(layout.adminKubeconfig)) {
    // A worker serves nothing here, and supervised processes don't keep Node's event loop alive. Without a timer this process would exit.
    const keepAlive = deps.clock.setInterval(() => {}, KEEP_ALIVE_MS);
    return { stop: async () => keepAlive.cancel() };
  }
  const failover = readNode(layout.nodeFile)?.failover ?? "default";
  const openDashboard = (actor: HostActor) =>
    openHostDashboard(deps, clusterLayout(CLUSTER), hostInstall(layout), actor, failover, dashboardOptions);
  const controlServer = startControlServer(deps, HOST_SOCKET, node, failover, openDashboard);
  controlServer.catch((error) => deps.log.error("could not start the control server", { error }));
  // A failure to start has been logged above.
  return { stop: async () => (await controlServer.catch(() => undefined))?.stop() };
}

const recordFile = (layout: HostLayout): string => join(layout.run, "host.json");

/** Starts the supervisor. Resolves to a hint for the user, if there is no systemd. */
export async function startSupervisor(layout: HostLayout): Promise<string | undefined> {
  if (hasSystemd()) {
    replaceFile(UNIT_FILE, unitText(layout));
    await run(["systemctl", "daemon-reload"]);
    await run(["systemctl", "enable", "--now", UNIT]);
    return undefined;
  }
  for (const dir of [layout.run, layout.logs]) mkdirSync(dir, { recursive: true });
  const log = openSync(join(layout.logs, "host.log"), "a");
  const [executable, ...args] = command(layout);
  const child = spawn(executable!, args, {
    detached: true,
    stdio: ["ignore", log, log],
    cwd: "/",
    env: { PATH: hostInstall(layout).path },
  });
  closeSync(log);
  child.unref();
  writeRecord(recordFile(layout), child.pid!, 0);
  return `No supported init system detected. After a reboot, start this node by: ${command(layout).join(" ")}`;
}

/** Stops the supervisor and then the kubelet. Pods and the container runtime keep running. */
export async function stopKubelet(layout: HostLayout, deps: BaseDeps): Promise<void> {
  if (existsSync(UNIT_FILE)) {
    await run(["systemctl", "disable", "--now", UNIT]);
    rmSync(UNIT_FILE);
    await run(["systemctl", "daemon-reload"]);
  }
  const supervisor = readRecord(recordFile(layout));
  if (supervisor && isAlive(supervisor)) await terminateProcess(deps.clock, supervisor, GRACE_MS);
  await stopProcess("kubelet", layout, deps);
}

export const stopRuntime = (layout: HostLayout, deps: BaseDeps): Promise<void> => stopProcess("container-runtime", layout, deps);

async function stopProcess(component: string, layout: HostLayout, { clock }: { clock: Clock }): Promise<void> {
  const running = readRecord(join(layout.run, `${component}.json`));
  if (running && isAlive(running)) await terminateProcess(clock, running, GRACE_MS);
}
