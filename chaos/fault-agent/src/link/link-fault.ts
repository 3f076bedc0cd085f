import type { Receive } from "@flotilla/linux/netns/tap.ts";
import type { LinkTask } from "@flotilla/rpc/control/agent";
import type { FaultPorts, RunningFault } from "../agent.ts";
import { DelayQueue } from "./delay-queue.ts";
import { openDetours } from "./detour.ts";
import { EmulatedLink, type Strike } from "./emulated-link.ts";

/** Makes a link bad: packets are lost, late, doubled, damaged or out of order. */
export async function startLinkFault({ clock, random, id, workDir }: FaultPorts, task: LinkTask): Promise<RunningFault> {
  const struck = new Map<Strike, number>();
  const count = (strike: Strike) => struck.set(strike, (struck.get(strike) ?? 0) + 1);
  const queues: DelayQueue[] = [];
  const receive: Receive = (write) => {
    const link = new EmulatedLink(task.fault!, random);
    const queue = new DelayQueue(clock, write);
    queues.push(queue);
    return (frame) => {
      for (const delayed of link.send(clock.monotonic(), frame, count)) if (!queue.add(delayed)) count("lost");
    };
  };
  const ways = task.cards.map((card) => ({ card, receive }));
  const detours = await openDetours(id, ways, workDir);
  return {
    effect() {
      const parts = [...struck].map(([what, times]) => `${times} ${what}`);
      const total = [...struck.values()].reduce((sum, times) => sum + times, 0);
      return { struck: total, text: parts.length > 0 ? `packets: ${parts.join(", ")}` : "no packet yet" };
    },
    async stop() {
      for (const queue of queues) queue.open();
      await Promise.all(detours.map((detour) => detour.release()));
    },
  };
}
