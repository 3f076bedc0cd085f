import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Clock, type Logger, Mutex } from "@flotilla/base";
import { LifecycleAction } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";
import type { Dashboard } from "../dashboard/index.ts";
import { Pipe } from "./pipe.ts";
import { POLL_INTERVAL_MS, type PowerCommand, Switch } from "./switch.ts";

const ACTIONS = { kill: LifecycleAction.KILL, pause: LifecycleAction.PAUSE, resume: LifecycleAction.RESUME } as const;

interface WatchedSwitch {
  pipe: Pipe;
  switch: Switch;
  /** Commands for the same node run in order. */
  mutex: Mutex;
}

/** The subset of flotillad that is used here. */
export interface SwitchTarget {
  daemon: { running(): Pick<Cluster, "state" | "node" | "setDown"> | undefined };
  dashboard: Pick<Dashboard, "act">;
}

/**
 * Mirrors each container's state to the node of the same name. Nodes without a container are unaffected.
 * @param dir contains a named pipe for each container, named after the node. `deploy/start.sh` writes to them
 */
export function watchSwitches(dir: string, { daemon, dashboard }: SwitchTarget, deps: { clock: Clock; log: Logger }): { close(): void } {
  const watched = new Map<string, WatchedSwitch>();
  mkdirSync(dir, { recursive: true });

  const execute = async (name: string, command: PowerCommand): Promise<void> => {
    const cluster = daemon.running();
    if (!cluster) return;
    const node = cluster.node(name);
    const isDown = cluster.state.down.includes(name);
    if (command === "shut down") {
      if (!node || isDown) return;
      cluster.setDown(name, true);
      await node.power.stop();
    } else if (command === "start") {
      // Without this check, it would start a node that `flotilla up` is still preparing.
      if (isDown) await dashboard.act(LifecycleAction.RESUME, name);
    } else if (node && !isDown) {
      await dashboard.act(ACTIONS[command], name);
    }
  };

  const poll = (): void => {
    for (const name of readdirSync(dir)) {
      if (!watched.has(name)) watched.set(name, { pipe: new Pipe(join(dir, name)), switch: new Switch(), mutex: new Mutex() });
    }
    for (const [name, each] of watched) {
      const command = each.switch.poll(each.pipe.read());
      if (!command) continue;
      deps.log.info("received a power command from a container", { node: name, command });
      const done = each.mutex
        .runExclusive(() => execute(name, command))
        .catch((error) => deps.log.warn("could not execute a power command", { node: name, command, error }));
      if (command !== "shut down") continue;
      void done.then(() => {
        // The container waits until its pipe is deleted, and creates a new one when it restarts.
        each.pipe.remove();
        each.pipe.close();
        watched.delete(name);
      });
    }
  };

  const timer = deps.clock.setInterval(() => {
    try {
      poll();
    } catch (error) {
      deps.log.warn("could not poll the containers' pipes", { error });
    }
  }, POLL_INTERVAL_MS);
  return {
    close() {
      timer.cancel();
      for (const { pipe } of watched.values()) pipe.close();
    },
  };
}
