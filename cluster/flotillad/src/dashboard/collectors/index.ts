import { members, usage } from "@flotilla/dashboard-server";
import type { Collector, Sources } from "@flotilla/dashboard-server/core.ts";
import { apiProbe, clusterState, faultList, leaders, objects, writeProbe } from "@flotilla/dashboard-server/core.ts";
import type { Cluster } from "../../cluster/index.ts";
import type { ClusterFaults } from "../../faults/index.ts";
import { processes } from "./processes.ts";
import { requests } from "./requests.ts";
import { traffic } from "./traffic.ts";

type MakeCollector = (sources: Sources & { faults: ClusterFaults }) => Collector<Cluster>;

/**
 * Everything that observes the cluster for the live page. Most collectors also look while nobody watches, but less often, so that
 * the recording shows what has happened before the page was opened. Those that are a load for the cluster then rest: traffic,
 * usage and the probe that writes.
 */
export const COLLECTORS: readonly MakeCollector[] = [
  clusterState,
  processes,
  members,
  leaders,
  faultList,
  apiProbe,
  objects,
  requests,
  traffic,
  usage,
  writeProbe,
];
