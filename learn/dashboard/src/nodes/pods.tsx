import { useDashboard, useTexts } from "../state/context.ts";
import { isPodSelected, type Pod, podState } from "../state/fleet.ts";
import { podStatus, splitKey } from "../text/names.ts";

/** Renders a node's pods. `small` pods are squares whose names appear only as tooltips. */
export function Pods({ pods, small }: { pods: readonly Pod[]; small: boolean }) {
  const dashboard = useDashboard();
  const texts = useTexts();

  return (
    <ul class={small ? "pods small" : "pods"} aria-label={texts.nodes.pods(pods.length)}>
      {pods.map((pod) => {
        const name = splitKey(pod.key)[1] ?? "";
        const status = podStatus(pod.entry, texts);
        const label = `${name}: ${status}`;

        return (
          <li key={pod.key}>
            <button
              type="button"
              class="pod"
              data-key={pod.key}
              data-state={podState(pod)}
              data-selected={isPodSelected(pod, dashboard.selected.value)}
              data-marked={dashboard.marked.value.has(pod.key)}
              aria-label={small ? label : undefined}
              title={label}
              onClick={() => (dashboard.selected.value = pod.key)}
            >
              {!small && (
                <>
                  <PodName name={name} owner={pod.entry.owner} />{" "}
                  <span class={podState(pod) === "ready" ? "sr-only" : "status"}>{status}</span>
                </>
              )}
            </button>
          </li>
        );
      })}
    </ul>
  );
}

/** Renders the workload's name and the pod's suffix. The template hash between them is omitted. */
function PodName({ name, owner }: { name: string; owner: string | undefined }) {
  const workload = owner?.split("/").at(-1);
  if (!workload || !name.startsWith(`${workload}-`)) return <b>{name}</b>;
  return (
    <>
      <b>{workload}</b> {name.slice(name.lastIndexOf("-") + 1)}
    </>
  );
}
