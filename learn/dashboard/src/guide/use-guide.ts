import { listEntries } from "@flotilla/recording";
import { useEffect, useState } from "preact/hooks";
import { useDashboard } from "../state/context.ts";
import type { Roles } from "../text/guide-en.ts";
import { getRoles, runStep, STEPS, type Step } from "./scenes.ts";

/** A step that was run, with the nodes' roles before and after. */
interface StepRun {
  before: Roles;
  after?: Roles;
  /** Which of the buttons was chosen. */
  choice: number;
}

export interface GuideState {
  /** The index of the step. */
  at: number;
  step: Step;
  roles: Roles;
  played: StepRun | undefined;
  /** Whether all workers are ready. */
  isReady: boolean;
  /** Runs the step. */
  begin(choice: number): void;
  goTo(at: number): void;
}

/** Tracks the tour's current step and detects its completion. */
export function useGuide(): GuideState {
  const dashboard = useDashboard();
  const [at, setAt] = useState(0);
  const [isolated, setIsolated] = useState("");
  const [played, setPlayed] = useState<StepRun>();

  const fleet = dashboard.fleet.value;
  const step = STEPS[at]!;
  const roles = played?.before ?? getRoles(fleet, isolated);
  const [cluster] = [...listEntries(dashboard.table.value, "cluster")].map(([, entry]) => entry);

  // After nodes are started, wait until the cluster responds again, except in the step that has no
  // quorum.
  const isResponsive = step.name === "two" || cluster?.unknown.length === 0;
  const isComplete =
    dashboard.selectedTime.value === undefined &&
    played !== undefined &&
    !played.after &&
    isResponsive &&
    step.isShown(fleet, roles);
  useEffect(() => {
    if (isComplete) setPlayed({ ...played, after: getRoles(fleet, roles.isolated) });
  }, [isComplete]);

  return {
    at,
    step,
    roles,
    played,
    isReady: fleet.workers.length > 0 && fleet.workers.every(({ entry }) => entry.ready),
    begin(choice) {
      if (played) return;
      const before = step.name === "two" ? { ...roles, isolated: roles.leader } : roles;
      setPlayed({ before, choice });
      dashboard.view.value = "nodes";
      runStep(step, fleet, before, dashboard.requests).catch((error: Error) => {
        dashboard.answer.value = { ok: false, message: error.message };
        setPlayed(undefined);
      });
    },
    goTo(index) {
      setIsolated(roles.isolated);
      setPlayed(undefined);
      setAt(index);
    },
  };
}
