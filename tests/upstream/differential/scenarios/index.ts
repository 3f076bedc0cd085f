import type { Scenario } from "../scenario.ts";
import { AUTOSCALING } from "./autoscaling.ts";
import { CLUSTER } from "./cluster.ts";
import { DAEMON_SETS } from "./daemon-sets.ts";
import { DELETION_ORDER } from "./deletion-order.ts";
import { DEPLOYMENTS } from "./deployments.ts";
import { DEVICE_CHOICE } from "./device-choice.ts";
import { DEVICES } from "./devices.ts";
import { EXTENDED_RESOURCES } from "./extended-resources.ts";
import { INTERFERENCE } from "./interference.ts";
import { JOB_POLICIES } from "./job-policies.ts";
import { JOBS } from "./jobs.ts";
import { NODES_THAT_FAIL } from "./nodes.ts";
import { PLACEMENT } from "./placement.ts";
import { POLICIES } from "./policies.ts";
import { QUANTITIES } from "./quantities.ts";
import { REPLICAS } from "./replicas.ts";
import { SCHEDULING } from "./scheduling.ts";
import { SERVICES } from "./services.ts";
import { STATEFUL_SETS } from "./stateful-sets.ts";
import { VOLUMES } from "./volumes.ts";
import { WAITING } from "./waiting.ts";

export const SCENARIOS: readonly Scenario[] = [
  ...JOBS,
  ...JOB_POLICIES,
  ...DEPLOYMENTS,
  ...REPLICAS,
  ...DELETION_ORDER,
  ...INTERFERENCE,
  ...STATEFUL_SETS,
  ...SERVICES,
  ...VOLUMES,
  ...CLUSTER,
  ...AUTOSCALING,
  ...POLICIES,
  ...DEVICES,
  ...DEVICE_CHOICE,
  ...EXTENDED_RESOURCES,
  ...DAEMON_SETS,
  ...QUANTITIES,
  ...SCHEDULING,
  ...PLACEMENT,
  ...WAITING,
  ...NODES_THAT_FAIL,
];
