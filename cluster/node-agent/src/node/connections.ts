import { run } from "@flotilla/process/command.ts";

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
  const commands = [...veths].flatMap(([, name]) =>
    /^eth\d+$/.test(name ?? "") ? [] : `link set ${name} down\n`,
  );
  // The others may disappear meanwhile, which isn't an error.
  await run(["sh", "-c", "ip -force -batch -; ss --kill --tcp --numeric > /dev/null"], {
    stdin: commands.join(""),
  });

  // FINs that were sent while the link was down wait for an ARP reply for three seconds.
  await run(["ip", "neighbor", "flush", "all"]);
}
