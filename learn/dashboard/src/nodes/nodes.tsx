import { useRef } from "preact/hooks";
import { NodeGrid } from "../field/field.tsx";
import { Network } from "../network/network.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { isHollow } from "../state/fleet.ts";
import { usePodAnimation } from "./flight.ts";
import { NodeColumn } from "./node-column.tsx";
import { Pods } from "./pods.tsx";

/**
 * With more workers or pods than this, workers are drawn as a grid instead of as columns. Hollow
 * nodes always are.
 */
const MAX_WORKERS = 24;
const MAX_PODS = 400;
const MAX_WAITING = 100;
/** With more pods on one node, pods are unlabeled squares. */
const MAX_NAMED_PODS = 12;

/** Renders the cluster: a column for each node, and the network links above them. */
export function Nodes() {
  const fleet = useDashboard().fleet.value;
  const texts = useTexts();
  const columns = useRef<HTMLElement>(null);

  const real = fleet.workers.filter((node) => !isHollow(node));
  const realPods = [...fleet.controlPlanes, ...real].reduce(
    (sum, { pods }) => sum + pods.length,
    0,
  );
  const asGrid = real.length > MAX_WORKERS || realPods > MAX_PODS;
  const visible = asGrid ? fleet.controlPlanes : [...fleet.controlPlanes, ...real];
  const inGrid = asGrid ? fleet.workers : fleet.workers.filter(isHollow);

  const waiting = fleet.waiting.slice(0, MAX_WAITING);
  const moreWaiting = fleet.waiting.length - waiting.length + fleet.unlistedWaiting;
  const small = visible.some(({ pods }) => pods.length > MAX_NAMED_PODS);

  usePodAnimation(
    columns,
    inGrid.length > 0
      ? ""
      : [...waiting, ...visible.flatMap(({ pods }) => pods)]
          .map((pod) => pod.key + pod.entry.node)
          .join(),
  );

  return (
    <section class="nodes" aria-label={texts.nodes.title} ref={columns}>
      <Network columns={columns} names={visible.map(({ name }) => name).join()} />
      <ul class="columns">
        {visible.map((node) => (
          <NodeColumn key={node.name} node={node} fleet={fleet} smallPods={small} />
        ))}
      </ul>
      {waiting.length + moreWaiting > 0 && (
        <div class="waiting">
          <h2>
            {texts.nodes.waiting}{" "}
            {moreWaiting > 0 && <small>{texts.nodes.pods(waiting.length + moreWaiting)}</small>}
          </h2>
          <Pods pods={waiting} small={waiting.length > MAX_NAMED_PODS} />
        </div>
      )}
      {inGrid.length > 0 && <NodeGrid nodes={inGrid} />}
    </section>
  );
}
