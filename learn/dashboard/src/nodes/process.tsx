import type { TrafficEntry } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import type { NodeView } from "../state/fleet.ts";
import { componentName } from "../text/names.ts";

/** A component's process, with a button that kills it. */
export function Process(props: {
  node: string;
  process: NodeView["processes"][number];
  leads: boolean;
  traffic: TrafficEntry | undefined;
}) {
  const { node, process, leads } = props;
  const dashboard = useDashboard();
  const texts = useTexts();
  const { key, component, entry } = process;
  const name = componentName(component, texts);
  const traffic = component === "kube-apiserver" && entry.state === "running" ? props.traffic : undefined;
  return (
    <div
      class="process"
      data-state={entry.state}
      data-selected={dashboard.selected.value === key}
      data-marked={dashboard.marked.value.has(key)}
    >
      <button type="button" class="process-name" onClick={() => (dashboard.selected.value = key)}>
        <i class="lamp" />
        <span>{name}</span>
        {entry.state !== "running" && <span class="state">{texts.states[entry.state]}</span>}
        {leads && <i class="pennant" role="img" aria-label={texts.nodes.leads(name)} title={texts.nodes.leads(name)} />}
        {traffic && (
          <span class="traffic" data-errors={traffic.errors > 0} title={texts.nodes.requests(traffic.reads, traffic.writes)}>
            {traffic.reads + traffic.writes}/s
          </span>
        )}
      </button>
      {dashboard.selectedTime.value === undefined && entry.state !== "exited" && (
        <button
          type="button"
          class="kill"
          aria-label={texts.nodes.kill(`${component}@${node}`)}
          onClick={() => dashboard.act({ action: "kill", target: `${component}@${node}` })}
        >
          {texts.nodes.killShort}
        </button>
      )}
    </div>
  );
}
