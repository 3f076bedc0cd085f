import { nextLab } from "@flotilla/exercises/labs/catalog.ts";
import type { LabRow } from "@flotilla/exercises/labs/classroom.ts";
import { useDashboard, useTexts } from "../state/context.ts";

interface Catalog {
  /** Whether this cluster only exists in the browser. */
  isSimulated: boolean;
  /** Returns why a lab can't run on this cluster, or undefined if it can. */
  findObstacle(lab: LabRow): string | undefined;
  /** The suggested lab, among those that can run on this cluster. */
  next: LabRow | undefined;
  start(lab: LabRow): void;
}

/**
 * Returns which labs can run on this cluster, which to suggest, and how to start one.
 * @param current the name of the lab in progress
 */
export function useCatalog(labs: readonly LabRow[], current?: string): Catalog {
  const dashboard = useDashboard();
  const { labs: strings } = useTexts();
  const isSimulated = dashboard.deps.speedControl !== undefined;
  const { controlPlanes, workers } = dashboard.fleet.value;
  const findObstacle = ({ needs }: LabRow) => {
    if (needs.realNodes && isSimulated) return strings.needsRealNodes;
    const isLargeEnough =
      controlPlanes.length >= needs.controlPlanes && workers.length >= needs.workers;
    return isLargeEnough ? undefined : strings.needs(needs.controlPlanes, needs.workers);
  };
  const available = labs.filter((lab) => lab.name === current || !findObstacle(lab));
  return {
    isSimulated,
    findObstacle,
    next: nextLab(available, current),
    start({ name }) {
      dashboard.labs.send({ action: "start", lab: name });
      // Open a terminal for the lab's commands, without focusing it: the learner reads first.
      if (dashboard.terminals.value.length === 0) dashboard.openTerminal({ isQuiet: true });
    },
  };
}
