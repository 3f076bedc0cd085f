import type { Router } from "@flotilla/rpc/transport";
import { serveAuth } from "./auth.ts";
import { serveCluster } from "./cluster.ts";
import { serveElection } from "./concurrency/election.ts";
import { serveLock } from "./concurrency/lock.ts";
import type { ApiContext } from "./context.ts";
import { serveHealth } from "./health.ts";
import { serveKv } from "./kv.ts";
import { serveLease } from "./lease.ts";
import { serveMaintenance } from "./maintenance.ts";
import { serveWatch } from "./watch.ts";

/** Registers all services of etcd's client API. */
export function serveClientApi(
  router: Router,
  c: ApiContext,
  progressNotifyMs: number,
): { stop(): void } {
  serveKv(router, c);
  const watch = serveWatch(router, c, progressNotifyMs);
  serveLease(router, c);
  serveCluster(router, c);
  serveMaintenance(router, c);
  serveAuth(router, c);
  serveLock(router, c);
  serveElection(router, c);
  serveHealth(router);
  return watch;
}
