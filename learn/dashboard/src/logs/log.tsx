import type { Key, LogLine } from "@flotilla/recording";
import { useEffect, useRef, useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { clockTime } from "../text/clock-time.ts";
import { getDisplayName } from "../text/names.ts";

/** How often a log is polled in the live view. */
const POLL_INTERVAL_MS = 1000;
/** Debounces log requests while the timeline is dragged. */
const DEBOUNCE_MS = 150;

/** Renders one of the side-by-side logs. */
export function Log({ of, color, remove }: { of: Key; color: number; remove(): void }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const selectedTime = dashboard.selectedTime.value;
  const list = useRef<HTMLOListElement>(null);
  const [lines, setLines] = useState<readonly LogLine[]>();

  useEffect(() => {
    let isCurrent = true;
    let cancel = () => {};

    const poll = async () => {
      // Ignore errors and keep the last lines: the dashboard already shows when flotillad is
      // unreachable.
      await dashboard.requests.lines(of, selectedTime).then(
        (found) => isCurrent && setLines(found),
        () => {},
      );
      if (isCurrent && selectedTime === undefined) {
        cancel = dashboard.deps.after(POLL_INTERVAL_MS, poll);
      }
    };

    if (selectedTime === undefined) {
      void poll();
    } else {
      cancel = dashboard.deps.after(DEBOUNCE_MS, poll);
    }
    return () => {
      isCurrent = false;
      cancel();
    };
  }, [of, selectedTime]);

  // Follow the tail, unless the user has scrolled up.
  const isAtEnd =
    !list.current ||
    list.current.scrollTop + list.current.clientHeight > list.current.scrollHeight - 30;
  useEffect(() => {
    if (list.current && (isAtEnd || selectedTime !== undefined)) {
      list.current.scrollTop = list.current.scrollHeight;
    }
  }, [lines]);

  const name = getDisplayName(of, texts);
  return (
    <section data-color={color} aria-label={name}>
      <header>
        <h3>{name}</h3>
        <button type="button" class="close" aria-label={texts.logs.remove(name)} onClick={remove}>
          ✕
        </button>
      </header>
      {lines?.length === 0 && <p class="note">{texts.logs.none}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: long logs are scrolled by keyboard, too */}
      <ol ref={list} tabIndex={0}>
        {lines?.map(({ at, text }, i) => (
          <li key={`${at} ${i}`}>
            <time>{clockTime(at, texts.locale)}</time> {text}
          </li>
        ))}
      </ol>
    </section>
  );
}
