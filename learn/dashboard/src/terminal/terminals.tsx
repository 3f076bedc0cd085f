import { useEffect, useState } from "preact/hooks";
import { usePage, useTexts } from "../state/context.ts";
import type { TerminalPlace } from "../state/terminals.ts";
import type { Texts } from "../text/en.ts";
import { Shell } from "./shell.tsx";

/** Keys that phones and tablets don't have, and what they send. */
const KEYS = [
  ["Tab", "\t"],
  ["^C", "\x03"],
  ["↑", "\x1b[A"],
  ["↓", "\x1b[B"],
] as const;

const placeOf = ({ machine, pod }: TerminalPlace, texts: Texts) => machine ?? pod ?? texts.terminal.host;

/** Numbers terminals that have the same target. */
function titleOf(terminal: TerminalPlace, all: readonly TerminalPlace[], texts: Texts): string {
  const place = placeOf(terminal, texts);
  const number = all.filter((other) => placeOf(other, texts) === place).indexOf(terminal);
  return number === 0 ? place : `${place} ${number + 1}`;
}

/** The open terminals, one of which is visible. The others keep running. */
export function Terminals() {
  const page = usePage();
  const texts = useTexts();
  const terminals = page.terminals.value;
  const newest = terminals.at(-1)?.id;
  const [chosen, choose] = useState(newest);
  useEffect(() => choose(newest), [newest]);
  const typed = page.typed.value;
  useEffect(() => {
    if (typed) choose(typed.terminal);
  }, [typed]);
  if (terminals.length === 0) return null;
  const visible = terminals.some(({ id }) => id === chosen) ? chosen : newest;
  const close = (id: number) => (page.terminals.value = terminals.filter((terminal) => terminal.id !== id));
  return (
    <section class="terminals" aria-label={texts.terminal.hint}>
      <div class="tabs">
        {terminals.map((place) => (
          <span key={place.id}>
            <button type="button" aria-pressed={place.id === visible} onClick={() => choose(place.id)}>
              {titleOf(place, terminals, texts)}
            </button>
            <button
              type="button"
              class="close"
              aria-label={`${texts.page.close}: ${titleOf(place, terminals, texts)}`}
              onClick={() => close(place.id)}
            >
              ✕
            </button>
          </span>
        ))}
        <button type="button" aria-label={texts.terminal.new} title={texts.terminal.new} onClick={() => page.openTerminal({})}>
          +
        </button>
        <span class="keys">
          {KEYS.map(([key, sent]) => (
            <button
              key={key}
              type="button"
              aria-label={texts.terminal.keys[key]}
              onClick={() => visible && (page.typed.value = { terminal: visible, text: sent, isKey: true })}
            >
              {key}
            </button>
          ))}
        </span>
      </div>
      {terminals.map((place) => (
        <Shell key={place.id} place={place} visible={place.id === visible} />
      ))}
    </section>
  );
}
