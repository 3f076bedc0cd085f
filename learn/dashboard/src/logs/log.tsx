import type { Key, LogLine } from "@flotilla/recording";
import { useEffect, useRef, useState } from "preact/hooks";
import { usePage, useTexts } from "../state/context.ts";
import { clockTime } from "../text/clock-time.ts";
import { nameOf } from "../text/names.ts";

/** How often a log is polled in the live view. */
const LOOK_MS = 1000;
/** Debounces log requests while the timeline is dragged. */
const REST_MS = 150;

/** One of the side-by-side logs. */
export function Log({ of, color, remove }: { of: Key; color: number; remove(): void }) {
  const page = usePage();
  const texts = useTexts();
  const moment = page.moment.value;
  const list = useRef<HTMLOListElement>(null);
  const [lines, setLines] = useState<readonly LogLine[]>();
  useEffect(() => {
    let wanted = true;
    let cancel = () => {};
    const look = async () => {
      // Ignore errors and keep the last lines: the dashboard already shows when flotillad is unreachable.
      await page.requests.lines(of, moment).then(
        (found) => wanted && setLines(found),
        () => {},
      );
      if (wanted && moment === undefined) cancel = page.ports.after(LOOK_MS, look);
    };
    if (moment === undefined) void look();
    else cancel = page.ports.after(REST_MS, look);
    return () => {
      wanted = false;
      cancel();
    };
  }, [of, moment]);
  // Follow the tail, unless the user has scrolled up.
  const isAtEnd = !list.current || list.current.scrollTop + list.current.clientHeight > list.current.scrollHeight - 30;
  useEffect(() => {
    if (list.current && (isAtEnd || moment !== undefined)) list.current.scrollTop = list.current.scrollHeight;
  }, [lines]);
  const name = nameOf(of, texts);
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
