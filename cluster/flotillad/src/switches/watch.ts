import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { type Clock, type Logger, Mutex } from "@flotilla/base";
import { ActRequest_Action } from "@flotilla/rpc/control";
import type { Cluster } from "../cluster/index.ts";
import type { Dashboard } from "../dashboard/index.ts";
import { Pipe } from "./pipe.ts";
import { LOOK_MS, Switch, type Wish } from "./switch.ts";

const ACTIONS = { kill: ActRequest_Action.KILL, pause: ActRequest_Action.PAUSE, resume: ActRequest_Action.RESUME } as const;

interface Followed {
  pipe: Pipe;
  switch: Switch;
  /** Commands for the same node run in order. */
  mutex: Mutex;
}

/** The part of flotillad that is used here. */
export interface Switched {
  daemon: { running(): Pick<Cluster, "state" | "machine" | "setDown"> | undefined };
  page: Pick<Dashboard, "act">;
}

/**
 * Lets each machine follow its container: what Docker does to the container worker1, flotillad does to the machine of this name. A machine
 * without a container isn't touched.
 * @param folder has a named pipe for each container, with the machine's name. `deploy/start.sh` writes into them
 */
export function followSwitches(folder: string, { daemon, page }: Switched, ports: { clock: Clock; log: Logger }): { close(): void } {
  const followed = new Map<string, Followed>();
  mkdirSync(folder, { recursive: true });

  const fulfil = async (name: string, wish: Wish): Promise<void> => {
    const cluster = daemon.running();
    const machine = cluster?.machine(name);
    const isDown = cluster?.state.down.includes(name) ?? false;
    if (wish === "shut down") {
      if (!machine || isDown) return;
      cluster!.setDown(name, true);
      await machine.power.stop();
    } else if (wish === "start") {
      // Without this condition, a machine would be started that `flotilla up` is just preparing.
      if (isDown) await page.act(ActRequest_Action.RESUME, name);
    } else if (machine && !isDown) {
      await page.act(ACTIONS[wish], name);
    }
  };

  const look = (): void => {
    for (const name of readdirSync(folder)) {
      if (!followed.has(name)) followed.set(name, { pipe: new Pipe(join(folder, name)), switch: new Switch(), mutex: new Mutex() });
    }
    for (const [name, each] of followed) {
      const wish = each.switch.look(each.pipe.read());
      if (!wish) continue;
      ports.log.info("a container switches its machine", { machine: name, wish });
      const done = each.mutex
        .runExclusive(() => fulfil(name, wish))
        .catch((error) => ports.log.warn("could not do what a container asks for", { machine: name, wish, error }));
      if (wish !== "shut down") continue;
      void done.then(() => {
        // The container goes on when its pipe is gone, and makes a new one when it starts again.
        each.pipe.remove();
        each.pipe.close();
        followed.delete(name);
      });
    }
  };

  const timer = ports.clock.setInterval(() => {
    try {
      look();
    } catch (error) {
      ports.log.warn("could not look at the containers' pipes", { error });
    }
  }, LOOK_MS);
  return {
    close() {
      timer.cancel();
      for (const { pipe } of followed.values()) pipe.close();
    },
  };
}
