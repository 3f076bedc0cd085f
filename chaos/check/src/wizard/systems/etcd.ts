import { refuseUnsupported } from "./detector.ts";
import type { System } from "./system.ts";

const PORT = 2379;

/**
 * Detects etcd, including installations from Bitnami's chart. The leader gets no role, because the
 * official image has no shell in which to query it.
 */
export const etcd: System = {
  name: "etcd",
  title: "etcd",
  image: /^etcd$/,
  port: PORT,
  async propose(servers, detector) {
    const [server] = servers;
    if (/listen.client.urls[=: ]+"?https/i.test(server.configuration)) {
      refuseUnsupported("the server uses TLS");
    }
    const endpoints = await detector.addresses(servers, detector.port(server, PORT));
    const password = await detector.password(server, server.setting("ETCD_ROOT_PASSWORD"));
    if (password) detector.notes.push("Clients log in as root.");
    const login = password && { username: "root", password };
    return {
      workload: {
        model: "register",
        cas: true,
        clients: Math.max(2, endpoints.length),
        etcd: { endpoints, ...login },
      },
    };
  },
};
