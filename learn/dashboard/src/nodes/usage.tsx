import type { NodeEntry } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";
import { byteSize } from "../text/clock-time.ts";

/**
 * Renders a node's CPU and memory usage, as `kubectl top node` prints it. The bars show the share
 * of what is allocatable.
 */
export function Usage({ entry }: { entry: NodeEntry }) {
  const { deps } = useDashboard();
  const { facts, nodes } = useTexts();
  const { cpuMillicores, memoryBytes, allocatable, state } = entry;

  const meters = [
    {
      label: facts.cpu,
      used: cpuMillicores,
      total: allocatable?.cpuMillicores,
      format: (value: number) => `${Math.round(value)}m`,
    },
    { label: facts.memory, used: memoryBytes, total: allocatable?.memoryBytes, format: byteSize },
  ];

  return (
    <dl class="usage">
      {meters.map(({ label, used, total, format }) => {
        // The last measurement of a node that is down says nothing about it now.
        const current = state === "running" ? used : undefined;
        const isKnown = current !== undefined && total !== undefined && total > 0;
        const share = isKnown ? nodes.usage(format(current), format(total)) : "";

        return (
          <div
            key={label}
            title={[share, deps.speedControl && nodes.simulatedUsage].filter(Boolean).join(" ")}
            style={{ "--share": `${isKnown ? Math.min(100, (current / total) * 100) : 0}%` }}
          >
            <dt>{label}</dt>
            <dd>{current === undefined ? "–" : format(current)}</dd>
          </div>
        );
      })}
    </dl>
  );
}
