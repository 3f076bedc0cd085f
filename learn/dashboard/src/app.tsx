import { render } from "preact";
import { useEffect } from "preact/hooks";
import { Details } from "./details/details.tsx";
import { ResultToast } from "./faults/result-toast.tsx";
import { Guide } from "./guide/guide.tsx";
import { Header } from "./header/header.tsx";
import { PlaygroundLinks } from "./header/playground-links.tsx";
import { Headline } from "./headline/headline.tsx";
import { Splitter } from "./layout/splitter.tsx";
import { Question } from "./share/question.tsx";
import { DashboardContext, useDashboard, useSettings, useTexts } from "./state/context.ts";
import { createDashboard } from "./state/dashboard.ts";
import type { DashboardDeps } from "./state/deps.ts";
import { Terminals } from "./terminal/terminals.tsx";
import { useTerminalPane } from "./terminal/use-terminal-pane.ts";
import { createSettings } from "./text/settings.ts";
import { Axis, LockedAxis } from "./time/axis.tsx";
import { Views } from "./views.tsx";

export function renderDashboard(root: HTMLElement, deps: DashboardDeps): void {
  const value = { dashboard: createDashboard(deps), settings: createSettings(deps) };
  render(
    <DashboardContext.Provider value={value}>
      <App />
    </DashboardContext.Provider>,
    root,
  );
}

function App() {
  const dashboard = useDashboard();
  const { theme, language } = useSettings();
  const texts = useTexts();
  const connection = dashboard.connection.value;
  const side = dashboard.panel.value ?? "details";
  const terminalPane = useTerminalPane();

  useEffect(() => {
    document.documentElement.lang = language.value;
    document.documentElement.dataset["theme"] = theme.value;
  }, [language.value, theme.value]);

  return (
    <div
      class="page"
      data-past={dashboard.selectedTime.value !== undefined}
      data-connection={connection}
      data-panel={dashboard.panel.value}
      style={{
        "--side-width": `${dashboard.layout.getSize(side)}vw`,
        "--terminal-height": `${dashboard.layout.getSize(terminalPane)}dvh`,
      }}
    >
      {dashboard.deps.hasNavigation && <PlaygroundLinks />}
      <Header />
      {connection === "lost" && (
        <p class="lost" role="alert">
          {texts.page.lost}
        </p>
      )}
      <main>
        <Question />
        <Headline />
        <Views />
      </main>
      <aside class="side" aria-label={texts.details.title}>
        <Splitter pane={side} label={texts.page.resizePanel} />
        {dashboard.isGuided.value && !dashboard.isLocked.value && <Guide />}
        <Details />
      </aside>
      <Terminals />
      {dashboard.isLocked.value ? <LockedAxis /> : <Axis />}
      <ResultToast />
    </div>
  );
}
