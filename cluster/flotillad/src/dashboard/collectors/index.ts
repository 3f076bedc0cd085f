import { members, usage } from "@flotilla/dashboard-server";
import type { Collector, Sources } from "@flotilla/dashboard-server/core.ts";
import {
  apiProbe,
  clusterState,
  faultList,
  leaders,
  objects,
  writeProbe,
} from "@flotilla/dashboard-server/core.ts";
import type { Cluster } from "../../cluster/index.ts";
import type { ClusterFaults } from "../../faults/index.ts";
import { calls } from "./calls.ts";
import { connections } from "./connections.ts";
import { processes } from "./processes.ts";
import { requests } from "./requests.ts";
import { traffic } from "./traffic.ts";

type MakeCollector = (sources: Sources & { faults: ClusterFaults }) => Collector<Cluster>;

/**
 * The dashboard's collectors. Most also poll while no browser is connected, at a lower rate, so
 * that the recording covers the time before the dashboard was opened. Those that put load on the
 * cluster pause instead: traffic, connections, calls, usage and the write probe.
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
  connections,
  calls,
  usage,
  writeProbe,
];
