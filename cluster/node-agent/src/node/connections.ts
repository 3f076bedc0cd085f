import { type Clock, sleep } from "@flotilla/base";
import { watchTcpConnections } from "@flotilla/linux/conntrack.ts";
import { run } from "@flotilla/process/command.ts";
import type { ConnectionEvents } from "@flotilla/rpc/node";

/**
 * How often connection events are read. The kernel gives them no timestamps, so this is also their
 * resolution.
 */
const POLL_INTERVAL_MS = 25;
const MAX_EVENTS_PER_POLL = 2000;

/** Streams the node's TCP connection events until the signal aborts. */
export async function watchConnections(
  clock: Clock,
  send: (message: ConnectionEvents) => void,
  signal: AbortSignal,
): Promise<void> {
  const queue = watchTcpConnections();
  try {
    send({ events: [], readMs: clock.now(), overflowed: false });
    for (; !signal.aborted; await sleep(clock, POLL_INTERVAL_MS, signal)) {
      const { events, hasOverflowed } = queue.read(MAX_EVENTS_PER_POLL);
      if (events.length > 0 || hasOverflowed) {
        send({ events, readMs: clock.now(), overflowed: hasOverflowed });
      }
    }
  } finally {
    queue.close();
  }
}

/**
 * Makes a node's kernel forget the connections of its killed processes, as a reboot does. It would
 * otherwise keep retransmitting their FINs, and peers would get them as soon as the link is back.
 * The node's link must be down.
 */
export async function forgetConnections(): Promise<void> {
  // A pod's network namespace lives as long as one of its sockets does.
  const veths = (await run(["ip", "-oneline", "link", "show", "type", "veth"])).matchAll(
    /^\d+: ([^@:]+)/gm,
  );
  const commands = [...veths]
    .map(([, name = ""]) => name)
    .filter((name) => !/^eth\d+$/.test(name))
    .map((name) => `link set ${name} down\n`);
  // The others may disappear meanwhile, which isn't an error.
  await run(["sh", "-c", "ip -force -batch -; ss --kill --tcp --numeric > /dev/null"], {
    stdin: commands.join(""),
  });

  // FINs that were sent while the link was down wait for an ARP reply for three seconds.
  await run(["ip", "neighbor", "flush", "all"]);
}
