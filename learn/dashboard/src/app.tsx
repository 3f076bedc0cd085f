import { render } from "preact";
import { useEffect } from "preact/hooks";
import { Details } from "./details/details.tsx";
import { ResultToast } from "./faults/result-toast.tsx";
import { Guide } from "./guide/guide.tsx";
import { Header } from "./header/header.tsx";
import { PlaygroundLinks } from "./header/playground-links.tsx";
import { Headline } from "./headline/headline.tsx";
import { Nodes } from "./nodes/nodes.tsx";
import { Question } from "./share/question.tsx";
import { DashboardContext, useDashboard, useSettings, useTexts } from "./state/context.ts";
import { createDashboard } from "./state/dashboard.ts";
import type { DashboardDeps } from "./state/deps.ts";
import { Terminals } from "./terminal/terminals.tsx";
import { createSettings } from "./text/settings.ts";
import { Axis } from "./time/axis.tsx";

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
    >
      {dashboard.deps.hasNavigation && <PlaygroundLinks />}
      <Header />
      {connection !== "open" && (
        <p class="lost" role="alert">
          {connection === "lost" ? texts.page.lost : dashboard.deps.speedControl ? texts.page.startsHere : texts.page.connecting}
        </p>
      )}
      {dashboard.isGuided.value && <Guide />}
      <main>
        <Question />
        <Headline />
        <Nodes />
      </main>
      <Details />
      <Axis />
      <Terminals />
      <ResultToast />
    </div>
  );
}
