import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";

/** An address of the Internet. Nothing is sent to it. */
const OUTSIDE = "192.0.2.1";

/**
 * Returns the address of this host from which the kernel would send packets to another one, by default to one outside. So a host with
 * several networks becomes a node in the one in which its control plane is.
 */
export async function addressToward(target = OUTSIDE): Promise<string> {
  const { address } = await lookup(target, { family: 4 });
  const socket = createSocket("udp4");
  try {
    socket.connect(9, address);
    await once(socket, "connect");
    return socket.address().address;
  } catch (error) {
    throw new Error(`this host has no route to ${target}: ${(error as Error).message}`, { cause: error });
  } finally {
    socket.close();
  }
}
