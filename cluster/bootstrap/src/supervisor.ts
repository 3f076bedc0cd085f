import { spawn } from "node:child_process";
import { closeSync, existsSync, mkdirSync, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Clock } from "@flotilla/base";
import { clusterLayout } from "@flotilla/cluster-spec";
import { Agent, type AgentDeps } from "@flotilla/node-agent";
import { type BaseDeps, type Component, replaceFile } from "@flotilla/process";
import { run } from "@flotilla/process/command.ts";
import { isAlive } from "@flotilla/process/proc.ts";
import { PowerRequest_Action } from "@flotilla/rpc/node";
import { readRecord, terminateProcess, writeRecord } from "@flotilla/supervisor";
import { AGENT_PORT, AGENT_SOCKET, agentPortServer } from "./agent-port.ts";
import { type HostActor, startControlServer } from "./control/index.ts";
import { openHostDashboard } from "./dashboard/dashboard.ts";
import { hostInstall } from "./install.ts";
import { CLUSTER, type HostLayout } from "./layout.ts";
import { readNode } from "./node-file.ts";
import { hostConfig } from "./processes.ts";

const UNIT = "flotilla-node";
const UNIT_FILE = `/etc/systemd/system/${UNIT}.service`;
const GRACE_MS = 5_000;

const hasSystemd = (): boolean => existsSync("/run/systemd/system");
const command = (layout: HostLayout): string[] => {
  const { node, dist } = hostInstall(layout);
  return [node, "--max-old-space-size=256", join(dist, "bootstrap.mjs")];
};

/**
 * Returns the text of the supervisor's systemd unit. With KillMode=process, pods keep running while
 * the unit restarts.
 */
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

/**
 * Runs the host's agent, and on a control plane also the control API. Services survive this
 * process, and the next agent adopts them.
 */
export async function createSupervisor(
  layout: HostLayout,
  node: string,
  deps: AgentDeps,
): Promise<Component> {
  mkdirSync(layout.run, { recursive: true, mode: 0o700 });
  mkdirSync(layout.logs, { recursive: true });

  const agent = new Agent(deps);
  agent.configure(hostConfig(layout, node));
  await agent.node?.power.perform(PowerRequest_Action.ON);
  await agent.serve(AGENT_SOCKET);

  const port = agentPortServer(deps).listen(AGENT_PORT);
  port.on("error", (error) =>
    deps.log.error("other hosts can't reach this one's agent", { error }),
  );

  const failover = readNode(layout.nodeFile)?.failover ?? "default";
  const openDashboard = (actor: HostActor) =>
    openHostDashboard(
      { ...deps, layout: clusterLayout(CLUSTER), install: hostInstall(layout) },
      actor,
      failover,
    );
  const controlServer = existsSync(layout.adminKubeconfig)
    ? startControlServer(deps, HOST_SOCKET, node, failover, openDashboard).catch(
        (error) => void deps.log.error("could not start the control server", { error }),
      )
    : undefined;

  return {
    async stop() {
      await (await controlServer)?.stop();
      port.close();
      await agent.close();
    },
  };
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

export const stopRuntime = (layout: HostLayout, deps: BaseDeps): Promise<void> =>
  stopProcess("container-runtime", layout, deps);

async function stopProcess(
  component: string,
  layout: HostLayout,
  { clock }: { clock: Clock },
): Promise<void> {
  const running = readRecord(join(layout.run, `${component}.json`));
  if (running && isAlive(running)) await terminateProcess(clock, running, GRACE_MS);
}
