import { createEventRecorder, createInformerFactory, LeaderElector } from "@flotilla/client";
import { createScheduler, DEFAULT_PLUGINS, plainProfile } from "@flotilla/scheduler";
import type { Program } from "../virtual/supervisor.ts";
import { connect } from "./access.ts";
import { buildElectionConfig, newCandidate } from "./election.ts";
import type { Failover } from "./failover.ts";

/** Returns the scheduler with upstream's default profile. */
export function scheduler(
  servers: readonly string[],
  nodeName: string,
  getName = newCandidate(nodeName),
  failover: Failover = "default",
): Program {
  return (process) => {
    const { clock, random, log } = process;
    const client = connect(process, { user: "system:kube-scheduler", servers });
    const deps = { clock, random, log, client };
    const informers = createInformerFactory(deps);
    const recorder = (component: string) =>
      createEventRecorder(deps, { component, instance: `${component}-${nodeName}` });
    const profiles = [plainProfile("default-scheduler", DEFAULT_PLUGINS)];
    const running = createScheduler({ ...deps, informers, recorder }, { profiles });
    const { signal } = new AbortController();
    informers.start(signal);
    const elector = new LeaderElector(
      deps,
      buildElectionConfig("kube-scheduler", getName(random), failover),
    );
    void elector
      .run(signal, (term) => running.lead(term))
      .then(() => process.kill("leaderelection lost"));
  };
}
