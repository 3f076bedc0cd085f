import { render } from "preact";
import { useEffect } from "preact/hooks";
import { Answer } from "./break/answer.tsx";
import { Details } from "./details/details.tsx";
import { Guide } from "./guide/guide.tsx";
import { Header } from "./header/header.tsx";
import { SiteLinks } from "./header/site-links.tsx";
import { Headline } from "./headline/headline.tsx";
import { Machines } from "./machines/machines.tsx";
import { Question } from "./share/question.tsx";
import { PageContext, usePage, useSettings, useTexts } from "./state/context.ts";
import { createPage } from "./state/page.ts";
import type { Ports } from "./state/ports.ts";
import { Terminals } from "./terminal/terminals.tsx";
import { createSettings } from "./text/settings.ts";
import { Axis } from "./time/axis.tsx";

export function showPage(root: HTMLElement, ports: Ports): void {
  const given = { page: createPage(ports), settings: createSettings(ports) };
  render(
    <PageContext.Provider value={given}>
      <App />
    </PageContext.Provider>,
    root,
  );
}

function App() {
  const page = usePage();
  const { theme, language } = useSettings();
  const texts = useTexts();
  const connection = page.connection.value;
  useEffect(() => {
    document.documentElement.lang = language.value;
    document.documentElement.dataset["theme"] = theme.value;
  }, [language.value, theme.value]);
  return (
    <div class="page" data-past={page.moment.value !== undefined} data-connection={connection} data-panel={page.panel.value}>
      {page.ports.hasSite && <SiteLinks />}
      <Header />
      {connection !== "open" && (
        <p class="lost" role="alert">
          {connection === "lost" ? texts.page.lost : page.ports.tempo ? texts.page.startsHere : texts.page.connecting}
        </p>
      )}
      {page.isGuided.value && <Guide />}
      <main>
        <Question />
        <Headline />
        <Machines />
      </main>
      <Details />
      <Axis />
      <Terminals />
      <Answer />
    </div>
  );
}
