import { KeyedMutex } from "@flotilla/base";
import type { Component } from "@flotilla/process";
import type { AgentReport, AgentTask } from "@flotilla/rpc/control/agent";
import type { AgentDeps, RunningFault } from "./agent.ts";
import { startFault } from "./faults.ts";

const REPORT_MS = 100;

export interface Agent extends Component {
  /**
   * Injects a fault, or heals it if the task has no kind. The outcome is reported through `print`.
   */
  handle(task: AgentTask): void;
}

/** Runs any number of faults concurrently and reports their effects. */
export function createAgent(deps: AgentDeps & { print: (report: AgentReport) => void }): Agent {
  const { log, print } = deps;
  const faults = new Map<string, { running: RunningFault; reported: string }>();
  /** Serializes the tasks of each fault. */
  const tasks = new KeyedMutex();

  const report = (id: string) => {
    const fault = faults.get(id);
    if (!fault) return;
    const effect = fault.running.effect();
    if (effect.text === fault.reported) return;
    fault.reported = effect.text;
    print({ id, ...effect, problem: "", ended: false });
  };

  const inject = async (task: AgentTask) => {
    faults.set(task.id, {
      running: await startFault({ ...deps, id: task.id }, task),
      reported: "",
    });
    report(task.id);
  };

  const heal = async (id: string) => {
    const { running } = faults.get(id) ?? {};
    await running
      ?.stop()
      .catch((error) => log.error("failed to stop a fault gracefully", { id, error }));
    faults.delete(id);
    print({ id, ...(running?.effect() ?? { hits: 0, text: "" }), problem: "", ended: true });
  };

  const timer = deps.clock.setInterval(() => {
    for (const id of faults.keys()) report(id);
  }, REPORT_MS);

  return {
    handle(task) {
      const { id, kind } = task;
      tasks
        .runExclusive(id, () => (kind ? inject(task) : heal(id)))
        .catch((error: Error) =>
          print({ id, hits: 0, text: "", problem: error.message, ended: true }),
        );
    },
    async stop() {
      timer.cancel();
      await tasks.drained();
      await Promise.all([...faults.keys()].map(heal));
    },
  };
}
