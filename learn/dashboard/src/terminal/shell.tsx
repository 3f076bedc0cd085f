import { useEffect, useRef, useState } from "preact/hooks";
import { useDashboard, useSettings, useTexts } from "../state/context.ts";
import type { Screen } from "../state/deps.ts";
import type { TerminalTarget } from "../state/terminals.ts";

/** Renders one terminal. */
export function Shell({ target, visible }: { target: TerminalTarget; visible: boolean }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const theme = useSettings().theme.value;
  const element = useRef<HTMLDivElement>(null);
  const screen = useRef<Screen | undefined>(undefined);
  const [loading, setLoading] = useState(true);

  useEffect(() => {
    let isMounted = true;
    void dashboard.deps.loadScreen?.().then(({ openScreen }) => {
      setLoading(false);
      if (!isMounted || !element.current) return;

      const path = (columns: number, rows: number) => {
        const query = new URLSearchParams({
          columns: `${columns}`,
          rows: `${rows}`,
          language: texts.locale,
        });
        if (target.node) query.set("node", target.node);
        if (target.pod) query.set("pod", target.pod);
        return `terminal?${query}`;
      };

      screen.current = openScreen(
        element.current,
        (columns, rows) => dashboard.deps.socket(path(columns, rows)),
        texts.terminal,
      );
      if (!target.isQuiet) screen.current.show();
    });

    return () => {
      isMounted = false;
      screen.current?.close();
    };
  }, []);

  useEffect(() => {
    if (visible) screen.current?.show();
  }, [visible, theme]);

  const typed = dashboard.typed.value;
  useEffect(() => {
    if (loading || typed?.terminal !== target.id) return;
    if (typed.isKey) {
      screen.current?.press(typed.text);
    } else {
      screen.current?.type(typed.text);
    }
    dashboard.typed.value = undefined;
  }, [typed, loading]);

  return (
    <div class="shell-screen" hidden={!visible} ref={element}>
      {loading && <p class="note">{texts.terminal.loading}</p>}
    </div>
  );
}
