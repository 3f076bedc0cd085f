import { readFileSync, writeFileSync } from "node:fs";
import { type Clock, sleep, waitFor } from "@flotilla/base";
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
export async function forgetConnections(clock: Clock): Promise<void> {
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

  if (await hasClosingConnections()) await expireClosingConnections(clock);

  // FINs that were sent while the link was down wait for an ARP reply for three seconds.
  await run(["ip", "neighbor", "flush", "all"]);
}

/** Returns whether a connection has sent a FIN that wasn't acknowledged. */
async function hasClosingConnections(): Promise<boolean> {
  const states = ["fin-wait-1", "closing", "last-ack"].flatMap((state) => ["state", state]);
  return (await run(["ss", "--no-header", "--tcp", "--numeric", ...states])).trim() !== "";
}

/** How often a connection whose process is gone retransmits. Each network namespace has its own. */
const ORPHAN_RETRIES = "/proc/sys/net/ipv4/tcp_orphan_retries";
const EXPIRY_TIMEOUT_MS = 5000;

/**
 * Makes closing connections give up after their first retransmissions, which takes about a second.
 * This replaces `ss --kill`, which does nothing without CONFIG_INET_DIAG_DESTROY, as in WSL 2.
 * @throws Error if some of them remain
 */
async function expireClosingConnections(clock: Clock): Promise<void> {
  const retries = readFileSync(ORPHAN_RETRIES, "utf8");
  writeFileSync(ORPHAN_RETRIES, "1");
  try {
    const options = { intervalMs: 100, timeoutMs: EXPIRY_TIMEOUT_MS };
    const areGone = await waitFor(clock, options, async () => !(await hasClosingConnections()));
    if (!areGone) throw new Error("the kernel has kept some closing connections");
  } finally {
    writeFileSync(ORPHAN_RETRIES, retries);
  }
}
