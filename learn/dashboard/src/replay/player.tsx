import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { useMedia } from "../layout/use-media.ts";
import { useDashboard, useTexts } from "../state/context.ts";

/** The minimum time for which a step is shown. Each character of its sentence adds CHARACTER_MS. */
const STEP_MS = 1200;
const CHARACTER_MS = 22;

export interface Playback {
  /** The index of the step that is shown. */
  index: number;
  sentences: readonly string[];
  isPlaying: boolean;
  /** Shows a step, and pauses. */
  goTo(index: number): void;
  toggle(): void;
}

/**
 * Plays through steps. It starts by itself unless the user prefers reduced motion, and continues if
 * steps are added.
 * @param sentences one for each step
 * @param id identifies the replay. When it changes, playback starts over
 */
export function usePlayback(sentences: readonly string[], id: string | number): Playback {
  const { deps } = useDashboard();
  const isMotionReduced = useMedia("(prefers-reduced-motion: reduce)");
  const [position, setPosition] = useState(0);
  const [shouldPlay, setShouldPlay] = useState(!isMotionReduced);

  useLayoutEffect(() => {
    setPosition(0);
    setShouldPlay(!isMotionReduced);
  }, [id]);

  const last = sentences.length - 1;
  const index = Math.max(0, Math.min(position, last));
  const isPlaying = shouldPlay && index < last;
  const durationMs = STEP_MS + (sentences[index]?.length ?? 0) * CHARACTER_MS;
  useEffect(
    () => (isPlaying ? deps.after(durationMs, () => setPosition(index + 1)) : undefined),
    [isPlaying, index],
  );

  return {
    index,
    sentences,
    isPlaying,
    goTo(target) {
      setShouldPlay(false);
      setPosition(Math.max(0, Math.min(target, last)));
    },
    toggle() {
      if (index === last) setPosition(0);
      setShouldPlay(!isPlaying);
    },
  };
}

/**
 * Renders the controls of a replay, and the sentence that explains the current step.
 * @param elapsedMs the real time since the first step
 */
export function Player({ playback, elapsedMs }: { playback: Playback; elapsedMs: number }) {
  const { replay, locale } = useTexts();
  const { index, sentences, isPlaying, goTo, toggle } = playback;
  const last = sentences.length - 1;
  const progress = replay.progress(index + 1, sentences.length);

  return (
    <div class="player">
      <div class="actions">
        <button
          type="button"
          aria-label={replay.previous}
          title={replay.previous}
          aria-disabled={index === 0}
          onClick={() => goTo(index - 1)}
        >
          ‹
        </button>
        <button type="button" class="play" onClick={toggle}>
          {isPlaying ? replay.pause : index === last ? replay.again : replay.play}
        </button>
        <button
          type="button"
          aria-label={replay.next}
          title={replay.next}
          aria-disabled={index === last}
          onClick={() => goTo(index + 1)}
        >
          ›
        </button>
        <input
          type="range"
          aria-label={replay.step}
          aria-valuetext={progress}
          min={0}
          max={last}
          value={index}
          onInput={(event) => goTo(Number(event.currentTarget.value))}
        />
      </div>
      <p class="explanation" aria-live="polite" aria-atomic="true">
        <small>
          {progress} · {replay.elapsed(Math.round(elapsedMs).toLocaleString(locale))}
        </small>{" "}
        {sentences[index]}
      </p>
    </div>
  );
}
