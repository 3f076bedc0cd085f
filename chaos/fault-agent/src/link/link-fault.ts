import type { Receive } from "@flotilla/linux/netns/tap.ts";
import type { LinkTask } from "@flotilla/rpc/control/agent";
import type { FaultDeps, RunningFault } from "../agent.ts";
import { DelayQueue } from "./delay-queue.ts";
import { divertAll } from "./divert.ts";
import { EmulatedLink, type Impairment } from "./emulated-link.ts";

/** Degrades a link: packets are lost, delayed, duplicated, corrupted or reordered. */
export async function startLinkFault(
  { clock, random, id }: FaultDeps,
  task: LinkTask,
): Promise<RunningFault> {
  const { fault } = task;
  if (!fault) throw new Error("the link task has no fault");

  const hits = new Map<Impairment, number>();
  const count = (impairment: Impairment) => hits.set(impairment, (hits.get(impairment) ?? 0) + 1);

  const queues: DelayQueue[] = [];
  const receive: Receive = (write) => {
    const link = new EmulatedLink(fault, random);
    const queue = new DelayQueue(clock, write);
    queues.push(queue);
    return (frame) => {
      for (const delayed of link.send(clock.monotonic(), frame, count)) {
        if (!queue.add(delayed)) count("lost");
      }
    };
  };

  const diversions = task.interfaces.map((iface) => ({ iface, receive }));
  const diverted = await divertAll(id, diversions);

  return {
    effect() {
      const parts = [...hits].map(([what, times]) => `${times} ${what}`);
      const total = [...hits.values()].reduce((sum, times) => sum + times, 0);
      return {
        hits: total,
        text: parts.length > 0 ? `packets: ${parts.join(", ")}` : "no packet yet",
      };
    },
    async stop() {
      for (const queue of queues) queue.open();
      await Promise.all(diverted.map((diversion) => diversion.release()));
    },
  };
}
