import { listEntries } from "@flotilla/recording";
import { useDashboard, useSettings, useTexts } from "../state/context.ts";
import type { Panel } from "../state/dashboard.ts";
import type { SpeedControl } from "../state/deps.ts";
import { LANGUAGES, type Language, THEMES } from "../text/settings.ts";
import { Find } from "./find.tsx";

export function Header() {
  const dashboard = useDashboard();
  const texts = useTexts();
  const [cluster] = [...listEntries(dashboard.table.value, "cluster")];

  return (
    <header class="top">
      <span class="brand">
        <i class="pennant" />
        Flotilla
      </span>
      {cluster && <span class="cluster">{cluster[1].name}</span>}
      <Find />
      <div class="panels">
        {!dashboard.isLocked.value && <PanelButton panel="labs" />}
        {dashboard.end === undefined && !dashboard.deps.lacksDrills && (
          <PanelButton panel="drills" />
        )}
        {dashboard.end === undefined && <PanelButton panel="objects" />}
        {dashboard.end === undefined && !dashboard.isLocked.value && (
          <PanelButton panel="experiments" />
        )}
        {dashboard.end === undefined && <PanelButton panel="logs" />}
        {dashboard.deps.loadScreen && (
          <button type="button" onClick={() => dashboard.openTerminal({})}>
            {texts.page.terminal}
          </button>
        )}
      </div>
      {dashboard.deps.speedControl && <SpeedSelector {...dashboard.deps.speedControl} />}
      <Preferences />
      {dashboard.deps.standaloneUrl && (
        <a
          class="standalone-link"
          href={dashboard.deps.standaloneUrl}
          target="_blank"
          rel="noreferrer"
        >
          {texts.playground.openStandalone}
        </a>
      )}
    </header>
  );
}

function Preferences() {
  const { language, theme } = useSettings();
  const { page: strings } = useTexts();

  return (
    <div class="preferences">
      <select
        aria-label={strings.language}
        value={language.value}
        onChange={(event) => (language.value = event.currentTarget.value as Language)}
      >
        {Object.entries(LANGUAGES).map(([tag, { name }]) => (
          <option key={tag} value={tag}>
            {name}
          </option>
        ))}
      </select>
      <select
        aria-label={strings.theme}
        value={theme.value}
        onChange={(event) =>
          (theme.value = THEMES.find((name) => name === event.currentTarget.value) ?? "auto")
        }
      >
        {THEMES.map((name) => (
          <option key={name} value={name}>
            {strings.themes[name]}
          </option>
        ))}
      </select>
    </div>
  );
}

const SPEEDS = [0.1, 0.25, 0.5, 1, 2, 5, 10, 100];

/** The actual speed is shown when it falls below this fraction of the selected one. */
const SLOW = 0.8;

/** Selects the simulation speed, and shows the actual speed if the browser can't keep up. */
function SpeedSelector({ speed, reached, choose }: SpeedControl) {
  const { page: strings } = useTexts();
  const isSlow = reached.value < speed.value * SLOW;
  return (
    <>
      <SpeedList speed={speed} choose={choose} />
      {isSlow && (
        <small class="actual-speed" title={strings.actualSpeedHint}>
          {strings.reached(Number(reached.value.toPrecision(reached.value < 10 ? 1 : 2)))}
        </small>
      )}
    </>
  );
}

function SpeedList({ speed, choose }: Pick<SpeedControl, "speed" | "choose">) {
  const { page: strings } = useTexts();
  return (
    <select
      class="speed"
      aria-label={strings.speed}
      title={strings.speed}
      value={String(speed.value)}
      onChange={(event) => choose(Number(event.currentTarget.value))}
    >
      {SPEEDS.map((one) => (
        <option key={one} value={String(one)}>
          {strings.formatSpeed(one)}
        </option>
      ))}
    </select>
  );
}

function PanelButton({ panel }: { panel: Exclude<Panel, "link"> }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const isOpen = dashboard.panel.value === panel;
  const toggle = () => {
    dashboard.selected.value = undefined;
    dashboard.panel.value = isOpen ? undefined : panel;
  };
  return (
    <button type="button" aria-pressed={isOpen} onClick={toggle}>
      {texts.page[panel]}
    </button>
  );
}
