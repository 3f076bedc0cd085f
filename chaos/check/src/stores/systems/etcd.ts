import { WRITES } from "../../model/data-store.ts";
import { UntestableError } from "../detector.ts";
import type { System } from "./system.ts";

const PORT = 2379;

/** Detects etcd, including installations from Bitnami's chart. */
export const etcd: System = {
  name: "etcd",
  title: "etcd",
  image: /^etcd$/,
  program: /(^|[\s/])etcd(\s|$)/,
  port: PORT,
  propose(servers, detector) {
    const [server] = servers;
    if (/listen.client.urls[=: ]+"?https/i.test(server.configuration)) {
      throw new UntestableError("the server uses TLS");
    }
    const endpoints = detector.listAddresses(servers, detector.findPort(server, PORT));
    const password = detector.findPassword(server, server.setting("ETCD_ROOT_PASSWORD"));
    const login = password && { username: "root", password };
    const skipsSync = /unsafe.no.fsync(?![=: ]+"?false)/i.test(server.configuration);
    return {
      client: { clients: Math.max(2, endpoints.length), etcd: { endpoints, ...login } },
      primary: servers.length > 1 ? { leaderOf: WRITES } : undefined,
      weaknesses: skipsSync
        ? [
            {
              place: "pageCache",
              text: "--unsafe-no-fsync permits that",
              advice: "Remove --unsafe-no-fsync.",
            },
          ]
        : [],
    };
  },
};
