import { useDashboard, useTexts } from "../state/context.ts";
import type { Fleet, Machine } from "../state/fleet.ts";
import { Member } from "./member.tsx";
import { Pods } from "./pods.tsx";
import { Process } from "./process.tsx";

/** One node: its etcd member, its processes and its pods. */
export function NodeColumn({ machine, fleet, smallPods }: { machine: Machine; fleet: Fleet; smallPods: boolean }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const { name, key, entry, member, traffic } = machine;
  const state =
    entry.state !== "running" ? entry.state : entry.ready === false ? "not-ready" : entry.unschedulable ? "unschedulable" : "ready";
  return (
    <li class={`machine ${entry.role}`} data-machine={name} data-state={entry.state} data-selected={dashboard.selected.value === key}>
      <button type="button" class="machine-name" onClick={() => (dashboard.selected.value = key)}>
        <strong>{name}</strong>
        {state !== "ready" && <span class={`badge ${state}`}>{texts.states[state]}</span>}
        {[...new Set(machine.faults.map((fault) => faultAction(dashboard.table.value.get(fault))))].map((action) => (
          <span key={action} class="badge fault">
            {action}
          </span>
        ))}
      </button>
      {member && <Member name={name} member={member} fleet={fleet} />}
      <div class="processes">
        {machine.processes.map((process) => (
          <Process key={process.key} machine={name} process={process} leads={machine.leads.includes(process.component)} traffic={traffic} />
        ))}
      </div>
      <Pods pods={machine.pods} small={smallPods} />
    </li>
  );
}

const faultAction = (entry: object | undefined) => (entry && "action" in entry ? String(entry.action) : "");
