import type { Clock } from "@flotilla/base";
import { CIPHER_BYTES, type FrameCipher } from "./cipher.ts";
import type { Link, LinkConfig } from "./link.ts";
import { type Endpoint, KEEPALIVE_INTERVAL_MS, PeerTable } from "./peer-table.ts";
import { openSocket, openTapFor } from "./userspace-link.ts";
import { destinationMac, macToHex, OVERHEAD_BYTES, sourceMac } from "./vxlan.ts";

/** The EtherType of keepalive frames. IEEE 802 reserves it for local experiments. */
const KEEPALIVE_ETHERTYPE = "88b5";

/**
 * Creates an interface whose packets this process encrypts and tunnels. Datagrams are
 * authenticated, so replies can go to the source of the last one, which also reaches hosts behind
 * NAT.
 */
export async function createEncryptedLink(
  { name, local, port }: LinkConfig,
  cipher: FrameCipher,
  clock: Clock,
): Promise<Link> {
  const self = macToHex(local.mac);
  const hosts = new PeerTable(local, port);
  const socket = await openSocket(port);

  const send = (datagram: Uint8Array | Uint8Array[], endpoint: Endpoint | undefined) => {
    if (endpoint) socket.send(datagram, endpoint.port, endpoint.address, () => {});
  };
  const sendKeepalive = (target: string, endpoint: Endpoint) =>
    send(cipher.seal(Buffer.from(`${target}${self}${KEEPALIVE_ETHERTYPE}`, "hex")), endpoint);

  const device = openTapFor(socket, name, (write) => {
    socket.on("message", (datagram, endpoint) => {
      if (endpoint.port === 0) return; // spoofed: replying to port 0 is impossible
      const frame = cipher.open(datagram);
      if (!frame) return;

      const sender = sourceMac(frame);
      const target = destinationMac(frame);
      const nowMs = clock.monotonic();
      const found = hosts.observe(sender, endpoint, nowMs);
      if (found === "unknown") return;

      // Reply immediately, so that the peer doesn't have to wait for the next keepalive to learn
      // that this host is reachable.
      if (found === "moved") sendKeepalive(sender, endpoint);
      if (target !== self) {
        send(datagram, hosts.findEndpoint(target, nowMs));
      } else if (frame.toString("hex", 12, 14) !== KEEPALIVE_ETHERTYPE) {
        write(frame);
      }
    });

    return (frame) => {
      const endpoint = hosts.findEndpoint(destinationMac(frame), clock.monotonic());
      if (endpoint) send(cipher.seal(frame), endpoint);
    };
  });

  const sendKeepalives = () => {
    for (const { target, endpoint } of hosts.keepalives(clock.monotonic())) {
      sendKeepalive(target, endpoint);
    }
  };
  const timer = clock.setInterval(sendKeepalives, KEEPALIVE_INTERVAL_MS);

  return {
    kind: "userspace, encrypted",
    overheadBytes: OVERHEAD_BYTES + CIPHER_BYTES,
    async change(removed, added) {
      hosts.change(removed, added);
      sendKeepalives();
    },
    close() {
      timer.cancel();
      device.close();
      socket.close();
    },
  };
}
