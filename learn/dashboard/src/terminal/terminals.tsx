import { useEffect, useState } from "preact/hooks";
import { Splitter } from "../layout/splitter.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import type { TerminalTarget } from "../state/terminals.ts";
import type { Texts } from "../text/en.ts";
import { Shell } from "./shell.tsx";
import { useTerminalPane } from "./use-terminal-pane.ts";

/** Keys that phones and tablets don't have, and what they send. */
const KEYS = [
  ["Tab", "\t"],
  ["^C", "\x03"],
  ["↑", "\x1b[A"],
  ["↓", "\x1b[B"],
] as const;

const targetName = ({ node, pod }: TerminalTarget, texts: Texts) =>
  node ?? pod ?? texts.terminal.host;

/** Numbers terminals that have the same target. */
function formatTitle(
  terminal: TerminalTarget,
  all: readonly TerminalTarget[],
  texts: Texts,
): string {
  const target = targetName(terminal, texts);
  const number = all.filter((other) => targetName(other, texts) === target).indexOf(terminal);
  return number === 0 ? target : `${target} ${number + 1}`;
}

/** Renders the open terminals, one of which is visible. The others keep running. */
export function Terminals() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const pane = useTerminalPane();
  const terminals = dashboard.terminals.value;
  const newest = terminals.at(-1)?.id;
  const [chosen, choose] = useState(newest);
  useEffect(() => choose(newest), [newest]);

  const typed = dashboard.typed.value;
  useEffect(() => {
    if (typed) choose(typed.terminal);
  }, [typed]);

  if (terminals.length === 0) return null;
  const visible = terminals.some(({ id }) => id === chosen) ? chosen : newest;
  const close = (id: number) =>
    (dashboard.terminals.value = terminals.filter((terminal) => terminal.id !== id));

  return (
    <section class="terminals" aria-label={texts.terminal.hint}>
      <Splitter pane={pane} label={texts.terminal.resize} />
      <div class="tabs">
        {terminals.map((target) => (
          <span key={target.id}>
            <button
              type="button"
              aria-pressed={target.id === visible}
              onClick={() => choose(target.id)}
            >
              {formatTitle(target, terminals, texts)}
            </button>
            <button
              type="button"
              class="close"
              aria-label={`${texts.page.close}: ${formatTitle(target, terminals, texts)}`}
              onClick={() => close(target.id)}
            >
              ✕
            </button>
          </span>
        ))}
        <button
          type="button"
          aria-label={texts.terminal.new}
          title={texts.terminal.new}
          onClick={() => dashboard.openTerminal({})}
        >
          +
        </button>
        <span class="keys">
          {KEYS.map(([key, sent]) => (
            <button
              key={key}
              type="button"
              aria-label={texts.terminal.keys[key]}
              onClick={() =>
                visible && (dashboard.typed.value = { terminal: visible, text: sent, isKey: true })
              }
            >
              {key}
            </button>
          ))}
        </span>
      </div>
      {terminals.map((target) => (
        <Shell key={target.id} target={target} visible={target.id === visible} />
      ))}
    </section>
  );
}
