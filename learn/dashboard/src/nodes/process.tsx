import { useDashboard, useTexts } from "../state/context.ts";
import { type NodeView, processState } from "../state/fleet.ts";
import { componentName } from "../text/names.ts";

/** Renders a component's process, with a button that kills it. */
export function Process({
  node,
  process,
}: {
  node: NodeView;
  process: NodeView["processes"][number];
}) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const { key, component, entry } = process;
  const name = componentName(component, texts);
  const state = processState(entry, node.entry);
  const leads = node.leads.includes(component);
  const traffic = component === "kube-apiserver" && state === "running" ? node.traffic : undefined;

  return (
    <div
      class="process"
      data-state={state}
      data-selected={dashboard.selected.value === key}
      data-marked={dashboard.marked.value.has(key)}
    >
      <button type="button" class="process-name" onClick={() => (dashboard.selected.value = key)}>
        <i class="lamp" />
        <span>{name}</span>
        {state !== "running" && <span class="state">{texts.states[state]}</span>}
        {leads && (
          <i
            class="pennant"
            role="img"
            aria-label={texts.nodes.leads(name)}
            title={texts.nodes.leads(name)}
          />
        )}
        {traffic && (
          <span
            class="traffic"
            data-errors={traffic.errors > 0}
            title={texts.nodes.requests(traffic.reads, traffic.writes)}
          >
            {texts.nodes.requestRate(traffic.reads + traffic.writes)}
          </span>
        )}
      </button>
      {dashboard.selectedTime.value === undefined && entry.state !== "exited" && (
        <button
          type="button"
          class="kill"
          aria-label={texts.nodes.kill(`${component}@${node.name}`)}
          onClick={() => dashboard.act({ action: "kill", target: `${component}@${node.name}` })}
        >
          {texts.nodes.killShort}
        </button>
      )}
    </div>
  );
}
