import type { Server } from "node:net";
import type { Random } from "@flotilla/base";
import type { Layout } from "@flotilla/cluster-spec";
import { PAUSE_COMMAND, pauseBinary } from "@flotilla/cri";
import { imageFromBinary, serveMirror } from "@flotilla/oci";
import { listenUnix } from "@flotilla/process/unix-socket.ts";
import { dialRegistries, type RegistryAccess } from "../config/index.ts";
import { ensureMirrorToken, PAUSE } from "../nodes/index.ts";

/**
 * Serves a mirror of all registries to the nodes' containerd instances, which can't reach them
 * directly. The relay forwards their connections to this server. Pods and all users of the host can
 * connect too, so it requires a token.
 */
export async function openMirror(
  layout: Layout,
  access: RegistryAccess,
  random: Random,
): Promise<Server> {
  const builtin = new Map([
    [PAUSE.repository, await imageFromBinary(PAUSE_COMMAND, pauseBinary(), process.arch)],
  ]);
  const config = { registriesFile: layout.registriesFile, dockerConfigFile: access.dockerConfig };
  const server = serveMirror({
    dial: dialRegistries(access),
    token: ensureMirrorToken(layout, random),
    config,
    builtin,
  });
  await listenUnix(server, layout.mirrorSocket);
  return server;
}
