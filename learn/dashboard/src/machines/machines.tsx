import { useRef } from "preact/hooks";
import { Field } from "../field/field.tsx";
import { Network } from "../network/network.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import { useFlight } from "./flight.ts";
import { MachineColumn } from "./machine-column.tsx";
import { Pods } from "./pods.tsx";

/** With more workers or pods than this, workers are drawn as a grid instead of as columns. */
const MAX_WORKERS = 24;
const MAX_PODS = 400;
/** With more pods on one node, pods are unlabeled squares. */
const MAX_NAMED_PODS = 12;

/** The cluster: a column for each node, and the network links above them. */
export function Machines() {
  const fleet = useDashboard().fleet.value;
  const texts = useTexts();
  const columns = useRef<HTMLElement>(null);
  const asField = fleet.workers.length > MAX_WORKERS || fleet.pods > MAX_PODS;
  const shown = asField ? fleet.controlPlanes : [...fleet.controlPlanes, ...fleet.workers];
  const small = shown.some(({ pods }) => pods.length > MAX_NAMED_PODS);
  useFlight(
    columns,
    asField ? "" : [...fleet.waiting, ...shown.flatMap(({ pods }) => pods)].map((pod) => pod.key + pod.entry.machine).join(),
  );
  return (
    <section class="machines" aria-label={texts.machines.title} ref={columns}>
      <Network columns={columns} names={shown.map(({ name }) => name).join()} />
      <ul class="columns">
        {shown.map((machine) => (
          <MachineColumn key={machine.name} machine={machine} fleet={fleet} smallPods={small} />
        ))}
      </ul>
      {fleet.waiting.length > 0 && (
        <div class="waiting">
          <h2>{texts.machines.waiting}</h2>
          <Pods pods={fleet.waiting.slice(0, MAX_PODS)} small={fleet.waiting.length > MAX_NAMED_PODS} />
        </div>
      )}
      {asField && <Field machines={fleet.workers} />}
    </section>
  );
}
