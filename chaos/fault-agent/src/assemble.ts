import { KeyedMutex } from "@flotilla/base";
import type { Component } from "@flotilla/process";
import type { AgentReport, AgentTask } from "@flotilla/rpc/control/agent";
import type { AgentPorts, RunningFault } from "./agent.ts";
import { startFault } from "./faults.ts";

const REPORT_MS = 100;

export interface AgentConfig {
  /** Folder for small programs that the agent writes and runs. */
  workDir: string;
}

export interface Agent extends Component {
  /** Begins a fault, or ends it if the task has no kind. Everything that follows is reported. */
  handle(task: AgentTask): void;
}

/** Carries out faults, any number at a time, and reports their effects. */
export function createAgent(ports: AgentPorts & { print: (report: AgentReport) => void }, { workDir }: AgentConfig): Agent {
  const { log, print } = ports;
  const faults = new Map<string, { running: RunningFault; reported: string }>();
  /** Tasks for the same fault run in order. */
  const tasks = new KeyedMutex();
  const report = (id: string) => {
    const fault = faults.get(id)!;
    const effect = fault.running.effect();
    if (effect.text === fault.reported) return;
    fault.reported = effect.text;
    print({ id, ...effect, problem: "", ended: false });
  };
  const begin = async (task: AgentTask) => {
    faults.set(task.id, { running: await startFault({ ...ports, id: task.id, workDir }, task), reported: "" });
    report(task.id);
  };
  const end = async (id: string) => {
    const { running } = faults.get(id) ?? {};
    await running?.stop().catch((error) => log.error("failed to stop a fault gracefully", { id, error }));
    faults.delete(id);
    print({ id, ...(running?.effect() ?? { struck: 0, text: "" }), problem: "", ended: true });
  };
  const timer = ports.clock.setInterval(() => {
    for (const id of faults.keys()) report(id);
  }, REPORT_MS);
  return {
    handle(task) {
      const { id, kind } = task;
      tasks
        .runExclusive(id, () => (kind ? begin(task) : end(id)))
        .catch((error: Error) => print({ id, struck: 0, text: "", problem: error.message, ended: true }));
    },
    async stop() {
      timer.cancel();
      await tasks.drained();
      await Promise.all([...faults.keys()].map(end));
    },
  };
}
