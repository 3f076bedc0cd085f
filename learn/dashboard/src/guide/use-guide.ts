import { entriesOf } from "@flotilla/recording";
import { useEffect, useState } from "preact/hooks";
import { usePage } from "../state/context.ts";
import type { Cast } from "../text/guide-en.ts";
import { castOf, play, STEPS, type Step } from "./scenes.ts";

/** A step that was run, with the nodes' roles before and after. */
interface Played {
  before: Cast;
  after?: Cast;
  /** Which of the buttons was chosen. */
  choice: number;
}

export interface GuideState {
  /** The index of the step. */
  at: number;
  step: Step;
  cast: Cast;
  played: Played | undefined;
  /** Whether all workers are ready. */
  isReady: boolean;
  /** Runs the step. */
  begin(choice: number): void;
  goTo(at: number): void;
}

/** Tracks the tour's current step and detects its completion. */
export function useGuide(): GuideState {
  const page = usePage();
  const [at, setAt] = useState(0);
  const [alone, setAlone] = useState("");
  const [played, setPlayed] = useState<Played>();
  const fleet = page.fleet.value;
  const step = STEPS[at]!;
  const cast = played?.before ?? castOf(fleet, alone);
  const [cluster] = [...entriesOf(page.table.value, "cluster")].map(([, entry]) => entry);
  // After nodes are started, wait until the cluster responds again, except in the step that has no quorum.
  const isCalm = step.name === "two" || cluster?.unknown.length === 0;
  const isOver = page.moment.value === undefined && played !== undefined && !played.after && isCalm && step.isShown(fleet, cast);
  useEffect(() => {
    if (isOver) setPlayed({ ...played, after: castOf(fleet, cast.alone) });
  }, [isOver]);
  return {
    ...{ at, step, cast, played },
    isReady: fleet.workers.length > 0 && fleet.workers.every(({ entry }) => entry.ready),
    begin(choice) {
      if (played) return;
      const before = step.name === "two" ? { ...cast, alone: cast.leader } : cast;
      setPlayed({ before, choice });
      play(step, fleet, before, page.requests).catch((error: Error) => {
        page.answer.value = { ok: false, message: error.message };
        setPlayed(undefined);
      });
    },
    goTo(index) {
      setAlone(cast.alone);
      setPlayed(undefined);
      setAt(index);
    },
  };
}
