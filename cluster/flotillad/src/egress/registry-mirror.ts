import type { Server } from "node:net";
import type { Layout } from "@flotilla/cluster-spec";
import { PAUSE_COMMAND, pauseBinary } from "@flotilla/cri";
import { dialDirectly, imageFromBinary, serveMirror } from "@flotilla/oci";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import type { RegistryAccess } from "../config/index.ts";
import { PAUSE } from "../nodes/index.ts";

/**
 * Serves a mirror of all registries to the nodes' containerd instances, which can't reach them directly. The relay forwards their
 * connections to this server.
 */
export async function openMirror(layout: Layout, { dockerConfig, proxies }: RegistryAccess): Promise<Server> {
  const builtin = new Map([[PAUSE.repository, await imageFromBinary(PAUSE_COMMAND, pauseBinary(), process.arch)]]);
  const config = { registriesFile: layout.registriesFile, dockerConfigFile: dockerConfig };
  const server = serveMirror({ dial: dialDirectly(proxies), config, builtin });
  await listenUnix(server, layout.mirrorSocket);
  return server;
}
