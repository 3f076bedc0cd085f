import {
  type Attempt,
  CallGraph,
  type Collector,
  PerTargetRunner,
  type Sources,
} from "@flotilla/dashboard-server/core.ts";
import { type ConnectionEvent, NodeAgentService } from "@flotilla/rpc/node";
import type { Cluster } from "../../cluster/index.ts";

/**
 * A connection that hasn't been accepted after this time has failed. The timeout is long enough for
 * one lost SYN to be sent again.
 */
const CONNECT_TIMEOUT_MS = 2000;

/**
 * Collects who connects to whom, from the connection tracking of the nodes' kernels, while the
 * dashboard is open.
 */
export function calls({ clock, live }: Sources): Collector<Cluster> {
  const graph = new CallGraph();
  const watches = new PerTargetRunner();
  const pending = new Map<string, Omit<Attempt, "isAccepted"> & { openedMs: number }>();
  let watching = new AbortController();

  const finish = (key: string, { isAccepted }: { isAccepted: boolean }) => {
    const attempt = pending.get(key);
    if (attempt) graph.record({ ...attempt, isAccepted }, clock.monotonic());
    pending.delete(key);
  };

  const add = (node: string, { type, client, destination }: ConnectionEvent) => {
    if (!client || !destination) return;
    const key = `${node} ${client.host} ${client.port} ${destination.host} ${destination.port}`;
    const ends = { client: client.host, destination: destination.host };
    if (type === "opened") {
      pending.set(key, { ...ends, openedMs: clock.monotonic() });
    } else {
      finish(key, { isAccepted: type !== "reset" });
    }
  };

  const suspend = () => {
    watching.abort();
    watching = new AbortController();
    pending.clear();
    graph.clear();
    graph.publish(live, clock.monotonic());
  };

  return {
    name: "calls",
    watchedMs: 1000,
    idleMs: undefined,
    poll(cluster) {
      const { signal } = watching;
      for (const { name, agent } of cluster.all().filter(({ state }) => state === "running")) {
        watches.run(name, async () => {
          const replies = agent.channel.replies(NodeAgentService.watchConnections, {}, { signal });
          for await (const { events, overflowed } of replies) {
            for (const event of events) add(name, event);
            // The lost events may include the ones that complete the pending attempts.
            if (overflowed) pending.clear();
          }
        });
      }

      for (const [key, { openedMs }] of pending) {
        if (clock.monotonic() - openedMs > CONNECT_TIMEOUT_MS) finish(key, { isAccepted: false });
      }
      graph.publish(live, clock.monotonic());
    },
    suspend,
    close: () => watching.abort(),
  };
}
