import { createEventRecorder, createInformerFactory, LeaderElector } from "@flotilla/client";
import { createScheduler, DEFAULT_PLUGINS, plainProfile } from "@flotilla/scheduler";
import type { Program } from "../virtual/supervisor.ts";
import { connect } from "./access.ts";
import { electionOf, newCandidate } from "./election.ts";

/** The scheduler with upstream's default profile. */
export function scheduler(servers: readonly string[], machine: string, nameOf = newCandidate(machine)): Program {
  return (process) => {
    const { clock, random, log } = process;
    const client = connect(process, { user: "system:kube-scheduler", servers });
    const ports = { clock, random, log, client };
    const informers = createInformerFactory(ports);
    const recorder = (component: string) => createEventRecorder(ports, { component, instance: `${component}-${machine}` });
    const profiles = [plainProfile("default-scheduler", DEFAULT_PLUGINS)];
    const running = createScheduler({ ...ports, informers, recorder }, { profiles });
    const { signal } = new AbortController();
    informers.start(signal);
    const elector = new LeaderElector(ports, electionOf("kube-scheduler", nameOf(random)));
    void elector.run(signal, (term) => running.lead(term)).then(() => process.end("leaderelection lost"));
  };
}
