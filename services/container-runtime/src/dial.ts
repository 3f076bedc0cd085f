import { once } from "node:events";
import net, { Socket } from "node:net";
import { errorMessage } from "@flotilla/base";
import { criErrors } from "@flotilla/cri";
import { inNetwork } from "@flotilla/linux/netns/namespace.ts";

/**
 * Connects to a port on a pod's loopback interface, as containerd does for port-forward: first over
 * IPv4, and then over IPv6. So it passes neither NetworkPolicies nor a service mesh's redirection.
 * @param network the file of the pod's network namespace, or undefined for the node's
 * @throws CriError if neither address accepts the connection
 */
export async function dialPod(network: string | undefined, port: number): Promise<Socket> {
  const errors: string[] = [];
  for (const host of ["127.0.0.1", "::1"]) {
    try {
      // A socket belongs to the namespace in which it is bound.
      const bind = () => new net.BoundSocket({ host });
      const handle = network ? inNetwork(network, bind) : bind();
      const socket = new Socket({ handle, allowHalfOpen: true }).connect({ host, port });
      await once(socket, "connect");
      return socket.setNoDelay(true);
    } catch (error) {
      errors.push(errorMessage(error));
    }
  }
  throw criErrors.failed(
    `failed to connect to localhost:${port} inside the pod`,
    errors.join(", "),
  );
}
