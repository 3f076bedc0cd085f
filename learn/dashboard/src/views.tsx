import { Elections } from "./election/elections.tsx";
import { Legend } from "./nodes/legend.tsx";
import { Nodes } from "./nodes/nodes.tsx";
import { PodDiagrams } from "./pods/pod-diagrams.tsx";
import { VIEWS, type View } from "./state/address.ts";
import { useDashboard, useTexts } from "./state/context.ts";
import { Workloads } from "./workloads/workloads.tsx";

const CONTENT: Record<View, typeof Nodes> = {
  nodes: Nodes,
  workloads: Workloads,
  pods: PodDiagrams,
  election: Elections,
};

/** Renders the main area: the selected view of the cluster, and the buttons that select it. */
export function Views() {
  const { view, isLocked, showsRaft } = useDashboard();
  const { views } = useTexts();
  const Content = CONTENT[view.value];
  return (
    <>
      <nav class="views" aria-label={views.title}>
        {VIEWS.filter((name) => name !== "election" || !isLocked.value).map((name) => (
          <button
            key={name}
            type="button"
            aria-pressed={view.value === name}
            onClick={() => (view.value = name)}
          >
            {views[name]}
          </button>
        ))}
        {view.value === "nodes" && showsRaft.value && <Legend />}
      </nav>
      <Content />
    </>
  );
}
