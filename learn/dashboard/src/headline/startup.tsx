import { useDashboard, useTexts } from "../state/context.ts";

/** Shows what a starting cluster has done so far, and what it is waiting for. */
export function Startup() {
  const { leader, controlPlanes, workers } = useDashboard().fleet.value;
  const { startup } = useTexts().now;
  const nodes = [...controlPlanes, ...workers];
  const ready = nodes.filter(({ entry }) => entry.ready).length;
  const steps = [
    { text: startup.etcd, isDone: leader !== undefined },
    // Node objects can only be read once an API server responds.
    { text: startup.api, isDone: nodes.some(({ entry }) => entry.ready !== undefined) },
    { text: startup.nodes(ready, nodes.length), isDone: ready > 0 && ready === nodes.length },
  ];
  return (
    <ol class="startup">
      {steps.map(({ text, isDone }) => (
        <li key={text} data-done={isDone}>
          {text}
          {isDone && <span class="sr-only">: {startup.done}</span>}
        </li>
      ))}
    </ol>
  );
}
