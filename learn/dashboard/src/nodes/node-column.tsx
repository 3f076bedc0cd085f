import type { Entry } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import { type Fleet, type NodeView, nodeState } from "../state/fleet.ts";
import { Member } from "./member.tsx";
import { Pods } from "./pods.tsx";
import { Process } from "./process.tsx";
import { Usage } from "./usage.tsx";

/** Renders one node: its etcd member, its processes and its pods. */
export function NodeColumn({
  node,
  fleet,
  smallPods,
}: {
  node: NodeView;
  fleet: Fleet;
  smallPods: boolean;
}) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const { name, key, entry, member } = node;
  const state = nodeState(node, fleet);

  return (
    <li
      class={`node ${entry.role}`}
      data-node={name}
      data-state={entry.state}
      data-selected={dashboard.selected.value === key}
    >
      <button type="button" class="node-name" onClick={() => (dashboard.selected.value = key)}>
        <strong>{name}</strong>
        {state !== "ready" && <span class={`badge ${state}`}>{texts.states[state]}</span>}
        {[
          ...new Set(node.faults.map((fault) => faultAction(dashboard.table.value.get(fault)))),
        ].map((action) => (
          <span key={action} class="badge fault">
            {action}
          </span>
        ))}
      </button>
      <Usage entry={entry} />
      {member && dashboard.showsRaft.value && <Member name={name} member={member} fleet={fleet} />}
      <div class="processes">
        {node.processes.map((process) => (
          <Process key={process.key} node={node} process={process} />
        ))}
      </div>
      <Pods pods={node.pods} small={smallPods} />
    </li>
  );
}

const faultAction = (entry: Entry | undefined) =>
  entry && "action" in entry ? (entry.label ?? entry.action) : "";
