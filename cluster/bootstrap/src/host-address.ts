import { createSocket } from "node:dgram";
import { lookup } from "node:dns/promises";
import { once } from "node:events";

/** An external address, used only for a route lookup. */
const EXTERNAL_ADDRESS = "192.0.2.1";

/**
 * Returns the source address that the kernel would use to reach `target` (by default an external
 * address). A multi-homed host thus joins with its address in the control plane's network.
 */
export async function addressToward(target = EXTERNAL_ADDRESS): Promise<string> {
  const { address } = await lookup(target, { family: 4 });
  const socket = createSocket("udp4");
  try {
    socket.connect(9, address);
    await once(socket, "connect");
    return socket.address().address;
  } catch (error) {
    throw new Error(`this host has no route to ${target}: ${(error as Error).message}`, {
      cause: error,
    });
  } finally {
    socket.close();
  }
}
