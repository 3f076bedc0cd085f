import type { Weakness } from "../../model/data-store.ts";
import { type Detector, UntestableError } from "../detector.ts";
import type { Server } from "../server.ts";
import type { System } from "./system.ts";

const PORT = 3306;

/** Detects MySQL and MariaDB, including Bitnami's charts. */
export const mysql: System = {
  name: "mysql",
  title: "MySQL or MariaDB",
  image: /^(mysql|mysql-server|mariadb|mariadb-galera|percona-server)$/,
  program: /\b(mysqld|mariadbd)(_safe)?\b/,
  port: PORT,
  propose(servers, detector) {
    const { service, port, endpoints } = detector.findPrimary(
      servers,
      detector.findPort(servers[0], PORT),
    );
    // A replica may only have the credentials for its replication.
    const server = servers.find(({ pod }) => endpoints.includes(pod)) ?? servers[0];
    return {
      client: { mysql: { host: service, port, ...findLogin(server, detector) } },
      primary: endpoints.length === 1 ? { service } : undefined,
      weaknesses: listWeaknesses(server, servers.length),
    };
  },
};

function findLogin(server: Server, detector: Detector) {
  const find = (suffix: string) => server.setting(`MARIADB_${suffix}`, `MYSQL_${suffix}`);
  const [user, password, database] = ["USER", "PASSWORD", "DATABASE"].map(find);
  if (user && password && database) {
    return {
      username: detector.refer("username", user),
      password: detector.findPassword(server, password),
      database: detector.refer("database", database),
    };
  }
  if (find("RANDOM_ROOT_PASSWORD")) {
    throw new UntestableError("its root has a random password, and it has no other user");
  }
  return { password: detector.findPassword(server, find("ROOT_PASSWORD")) };
}

function listWeaknesses({ configuration }: Server, replicas: number): Weakness[] {
  const weaknesses: Weakness[] = [];
  const flush = /innodb.flush.log.at.trx.commit\s*=\s*([02])/.exec(configuration)?.[1];
  if (flush) {
    weaknesses.push({
      place: flush === "0" ? "process" : "pageCache",
      text: `innodb_flush_log_at_trx_commit=${flush} permits that`,
      advice: "Set innodb_flush_log_at_trx_commit=1, so that each commit waits for the disk.",
    });
  }
  if (replicas > 1 && !/semi.sync|wsrep|galera|group.replication/i.test(configuration)) {
    weaknesses.push({
      place: "primary",
      text: "the manifests don't enable semisynchronous replication, and the default permits that",
      advice: "Enable semisynchronous replication, so that each commit waits for a replica.",
    });
  }
  return weaknesses;
}
