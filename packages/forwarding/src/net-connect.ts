import net from "node:net";
import type { Clock } from "@flotilla/base";
import type { Balancer } from "./balancer.ts";
import { splitHostPort } from "./dial.ts";

/**
 * Connects to the first endpoint that accepts, in order of preference. Calls `done` once, with
 * undefined if all attempts failed or the client disconnected.
 */
export function connectBackend(
  client: net.Socket,
  balancer: Balancer,
  clock: Clock,
  done: (backend: net.Socket | undefined, target: string) => void,
): void {
  const clientIp = client.remoteAddress ?? "";
  const candidates = balancer.candidates(clientIp);

  const attempt = (index: number): void => {
    const target = candidates.length > 0 ? candidates[index % candidates.length] : undefined;
    const timeoutMs = balancer.dialTimeoutsMs[index];
    if (target === undefined || timeoutMs === undefined || client.destroyed) {
      done(undefined, "");
      return;
    }
    balancer.source(clientIp, target, (localAddress) =>
      dial(index, target, localAddress, timeoutMs),
    );
  };

  const dial = (
    index: number,
    target: string,
    localAddress: string | undefined,
    timeoutMs: number,
  ): void => {
    const { host, port } = splitHostPort(target);
    const from = localAddress ? { localAddress } : {};
    const socket = net.connect({
      host,
      port,
      ...from,
      allowHalfOpen: true,
      noDelay: true,
      keepAlive: true,
    });

    const timer = clock.setTimeout(() => failed(), timeoutMs);
    const failed = () => {
      timer.cancel();
      socket.destroy();
      balancer.failed(target);
      attempt(index + 1);
    };

    socket.once("error", failed);
    socket.once("connect", () => {
      timer.cancel();
      socket.removeListener("error", failed);
      balancer.succeeded(clientIp, target);
      done(socket, target);
    });
  };

  attempt(0);
}
