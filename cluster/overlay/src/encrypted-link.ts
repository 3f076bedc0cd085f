import { mkdirSync } from "node:fs";
import type { Clock } from "@flotilla/base";
import { CIPHER_BYTES, type FrameCipher } from "./cipher.ts";
import type { Link, LinkConfig } from "./link.ts";
import { openSocket, openTapFor } from "./own-link.ts";
import { digitsOf, OVERHEAD_BYTES, sourceOf, targetOf } from "./vxlan.ts";
import { GREETING_MS, type Place, Whereabouts } from "./whereabouts.ts";

/** The type of frames that only say where a host is. IEEE 802 leaves it to local experiments. */
const GREETING_TYPE = "88b5";

/**
 * Creates a card whose packets this process encrypts and carries. Only hosts of the cluster know the secret, so answers can go to where the
 * last packet came from. This also finds hosts behind a router with NAT.
 * @param workDir folder in which programs may be written and run
 */
export async function createEncryptedLink(
  { name, own, port }: LinkConfig,
  workDir: string,
  cipher: FrameCipher,
  clock: Clock,
): Promise<Link> {
  mkdirSync(workDir, { recursive: true });
  const self = digitsOf(own.mac);
  const hosts = new Whereabouts(own, port);
  const socket = await openSocket(port);
  const send = (datagram: Uint8Array | Uint8Array[], place: Place | undefined) => {
    if (place) socket.send(datagram, place.port, place.address, () => {});
  };
  const greet = (target: string, place: Place) => send(cipher.seal(Buffer.from(`${target}${self}${GREETING_TYPE}`, "hex")), place);
  const card = openTapFor(socket, name, workDir, (write) => {
    socket.on("message", (datagram, place) => {
      if (place.port === 0) return; // forged: nothing can be sent there
      const frame = cipher.open(datagram);
      if (!frame) return;
      const [sender, target, now_ms] = [sourceOf(frame), targetOf(frame), clock.monotonic()];
      const found = hosts.heard(sender, place, now_ms);
      if (found === "stranger") return;
      // The other one learns at once that this host answers, and not only by the next greeting.
      if (found === "moved") greet(sender, place);
      if (target !== self) send(datagram, hosts.placeOf(target, now_ms));
      else if (frame.toString("hex", 12, 14) !== GREETING_TYPE) write(frame);
    });
    return (frame) => {
      const place = hosts.placeOf(targetOf(frame), clock.monotonic());
      if (place) send(cipher.seal(frame), place);
    };
  });
  const greetAll = () => {
    for (const { target, place } of hosts.greetings(clock.monotonic())) greet(target, place);
  };
  const timer = clock.setInterval(greetAll, GREETING_MS);
  return {
    kind: "a process, encrypted",
    overhead_bytes: OVERHEAD_BYTES + CIPHER_BYTES,
    async change(gone, fresh) {
      hosts.change(gone, fresh);
      greetAll();
    },
    close() {
      timer.cancel();
      card.close();
      socket.close();
    },
  };
}
