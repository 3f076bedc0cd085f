import { existsSync, readFileSync } from "node:fs";
import type { Channel } from "@flotilla/rpc";
import type { ListeningPod, ListeningPort, PodRef } from "@flotilla/rpc/control";
import { sandboxProcess } from "./pod-sandbox.ts";

/** The state of a listening socket in /proc/net/tcp, as proc(5) describes it. */
const LISTEN = "0A";
/** Matches 127.0.0.0/8, also IPv4-mapped, and ::1. Each 32-bit word is in host byte order. */
const LOOPBACK = /^(0{16}FFFF0000)?[0-9A-F]{6}7F$|^0{24}01000000$/;

/**
 * Parses the listening ports.
 * @param text the content of /proc/net/tcp or /proc/net/tcp6
 */
function listeningPorts(text: string): ListeningPort[] {
  const ports: ListeningPort[] = [];
  for (const line of text.split("\n")) {
    const [, local = "", , state] = line.trim().split(/\s+/);
    if (state !== LISTEN) continue;

    const [address = "", port = ""] = local.split(":");
    ports.push({ port: Number.parseInt(port, 16), loopbackOnly: LOOPBACK.test(address) });
  }
  return ports;
}

/** Returns the distinct listening TCP ports in a process's network namespace. */
export function listeningIn(pid: number): ListeningPort[] {
  const files = ["tcp", "tcp6"].map((name) => `/proc/${pid}/net/${name}`).filter(existsSync);
  const all = files.flatMap((file) => listeningPorts(readFileSync(file, "utf8")));
  const ports = [...new Set(all.map(({ port }) => port))].sort((a, b) => a - b);
  return ports.map((port) => ({
    port,
    loopbackOnly: all.every((socket) => socket.port !== port || socket.loopbackOnly),
  }));
}

/** Returns whether a TCP port has a listener in a process's network namespace. */
export const listensOn = (pid: number, port: number): boolean =>
  listeningIn(pid).some((socket) => socket.port === port);

/**
 * Returns the listening TCP ports of pods. Omits those that have terminated, and all if the
 * container runtime is unresponsive.
 */
export async function listeningPods(
  runtime: Pick<Channel, "call">,
  pods: readonly PodRef[],
): Promise<ListeningPod[]> {
  const found = await Promise.allSettled(
    pods.map(async (pod) => ({
      uid: pod.uid,
      ports: listeningIn((await sandboxProcess(runtime, pod)).pid),
    })),
  );
  // Each of those cases fails differently, and the ports are only a hint for `flotilla why`.
  return found.filter((result) => result.status === "fulfilled").map(({ value }) => value);
}
