import { ok } from "./run.ts";

/**
 * The options of `docker run` with which a container can run a cluster, as deploy/Dockerfile lists
 * them. They are a subset of `--privileged`, which fails on hosts that lack some of the
 * capabilities themselves.
 */
export const CLUSTER_PRIVILEGES = [
  ...["NET_ADMIN", "SYS_ADMIN", "SYS_NICE", "SYS_PTRACE"].map(
    (capability) => `--cap-add=${capability}`,
  ),
  "--security-opt=seccomp=unconfined",
  "--security-opt=apparmor=unconfined",
  "--device-cgroup-rule=c 10:200 rwm",
];

/**
 * Returns the host's address on Docker's default bridge, which all containers can reach. `docker
 * network inspect` omits it until the engine has been restarted.
 */
export async function findBridgeAddress(): Promise<string> {
  const address = /inet ([\d.]+)/.exec(await ok("ip", ["-4", "address", "show", "docker0"]))?.[1];
  if (!address) throw new Error("Docker's default bridge has no address");
  return address;
}
