import { useEffect, useRef, useState } from "preact/hooks";
import { usePage, useSettings, useTexts } from "../state/context.ts";
import type { Screen } from "../state/ports.ts";
import type { TerminalPlace } from "../state/terminals.ts";

/** One terminal. */
export function Shell({ place, visible }: { place: TerminalPlace; visible: boolean }) {
  const page = usePage();
  const texts = useTexts();
  const theme = useSettings().theme.value;
  const element = useRef<HTMLDivElement>(null);
  const screen = useRef<Screen | undefined>(undefined);
  const [loading, setLoading] = useState(true);
  useEffect(() => {
    let wanted = true;
    void page.ports.loadScreen?.().then(({ openScreen }) => {
      setLoading(false);
      if (!wanted || !element.current) return;
      const path = (columns: number, rows: number) => {
        const query = new URLSearchParams({ columns: `${columns}`, rows: `${rows}` });
        if (place.machine) query.set("machine", place.machine);
        if (place.pod) query.set("pod", place.pod);
        return `terminal?${query}`;
      };
      screen.current = openScreen(element.current, (columns, rows) => page.ports.socket(path(columns, rows)), texts.terminal);
      if (!place.isQuiet) screen.current.show();
    });
    return () => {
      wanted = false;
      screen.current?.close();
    };
  }, []);
  useEffect(() => {
    if (visible) screen.current?.show();
  }, [visible, theme]);
  const typed = page.typed.value;
  useEffect(() => {
    if (loading || typed?.terminal !== place.id) return;
    if (typed.isKey) screen.current?.press(typed.text);
    else screen.current?.type(typed.text);
    page.typed.value = undefined;
  }, [typed, loading]);
  return (
    <div class="shell-screen" hidden={!visible} ref={element}>
      {loading && <p class="note">{texts.terminal.loading}</p>}
    </div>
  );
}
