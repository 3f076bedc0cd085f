import { entriesOf } from "@flotilla/recording";
import { usePage, useSettings, useTexts } from "../state/context.ts";
import type { Panel } from "../state/page.ts";
import type { Tempo } from "../state/ports.ts";
import { LANGUAGES, type Language, THEMES } from "../text/settings.ts";
import { Find } from "./find.tsx";

export function Header() {
  const page = usePage();
  const settings = useSettings();
  const texts = useTexts();
  const [cluster] = [...entriesOf(page.table.value, "cluster")];
  return (
    <header class="top">
      <span class="brand">
        <i class="pennant" />
        Flotilla
      </span>
      {cluster && <span class="cluster">{cluster[1].name}</span>}
      {page.ports.tempo && <TempoChoice {...page.ports.tempo} />}
      <Find />
      <select
        aria-label={texts.page.language}
        value={settings.language.value}
        onChange={(event) => (settings.language.value = event.currentTarget.value as Language)}
      >
        {Object.entries(LANGUAGES).map(([tag, { name }]) => (
          <option key={tag} value={tag}>
            {name}
          </option>
        ))}
      </select>
      <select
        aria-label={texts.page.theme}
        value={settings.theme.value}
        onChange={(event) => (settings.theme.value = THEMES.find((theme) => theme === event.currentTarget.value) ?? "auto")}
      >
        {THEMES.map((theme) => (
          <option key={theme} value={theme}>
            {texts.page.themes[theme]}
          </option>
        ))}
      </select>
      <PanelButton panel="labs" />
      {page.end === undefined && <PanelButton panel="objects" />}
      {page.end === undefined && <PanelButton panel="experiments" />}
      {page.end === undefined && <PanelButton panel="logs" />}
      {page.ports.loadScreen && (
        <button type="button" onClick={() => page.openTerminal({})}>
          {texts.page.terminal}
        </button>
      )}
      {page.ports.wholePage && (
        <a class="whole" href={page.ports.wholePage} target="_blank" rel="noreferrer">
          {texts.site.whole}
        </a>
      )}
    </header>
  );
}

const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 100];

/** The actual speed is shown when it falls below this fraction of the selected one. */
const SLOW = 0.8;

/** Selects the simulation speed, and shows the actual speed if the browser can't keep up. */
function TempoChoice({ speed, reached, choose }: Tempo) {
  const { page } = useTexts();
  const isSlow = reached.value < speed.value * SLOW;
  return (
    <>
      <SpeedList speed={speed} choose={choose} />
      {isSlow && (
        <small class="reached" title={page.reachedHint}>
          {page.reached(Number(reached.value.toPrecision(reached.value < 10 ? 1 : 2)))}
        </small>
      )}
    </>
  );
}

function SpeedList({ speed, choose }: Pick<Tempo, "speed" | "choose">) {
  const { page } = useTexts();
  return (
    <select
      class="tempo"
      aria-label={page.speed}
      title={page.speed}
      value={String(speed.value)}
      onChange={(event) => choose(Number(event.currentTarget.value))}
    >
      {SPEEDS.map((one) => (
        <option key={one} value={String(one)}>
          {one}×
        </option>
      ))}
    </select>
  );
}

function PanelButton({ panel }: { panel: Exclude<Panel, "link"> }) {
  const page = usePage();
  const texts = useTexts();
  const isOpen = page.panel.value === panel;
  const toggle = () => {
    page.selected.value = undefined;
    page.panel.value = isOpen ? undefined : panel;
  };
  return (
    <button type="button" aria-pressed={isOpen} onClick={toggle}>
      {texts.page[panel]}
    </button>
  );
}
