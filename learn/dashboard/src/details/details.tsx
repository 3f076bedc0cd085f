import { getEntryType, type Key, type NodeEntry, type PodEntry } from "@flotilla/recording";
import { Experiments } from "../experiments/experiments.tsx";
import { FaultButtons } from "../faults/fault-buttons.tsx";
import { Logs } from "../logs/logs.tsx";
import { Objects } from "../objects/objects.tsx";
import { OpenLinks } from "../open/open-links.tsx";
import { LazyPanel } from "../panel/lazy-panel.tsx";
import { LocalClusterRequired } from "../panel/local-cluster.tsx";
import { PanelHeader } from "../panel/panel-header.tsx";
import { ShareLink } from "../share/share-link.tsx";
import { useDashboard, useTexts } from "../state/context.ts";
import type { Panel, Selected } from "../state/dashboard.ts";
import { getDisplayName, splitKey } from "../text/names.ts";
import { Why } from "../why/why.tsx";
import { CollapsibleText } from "./collapsible-text.tsx";
import { Compared } from "./compared.tsx";
import { Events } from "./events.tsx";
import { buildFacts } from "./facts.ts";
import { Links } from "./links.tsx";
import { findObjectRef } from "./object-ref.ts";
import { ObjectText } from "./object-text.tsx";
import { Overview } from "./overview.tsx";
import { PodList } from "./pod-list.tsx";
import { SelectedEvent } from "./selected-event.tsx";

const WITH_LOGS: string[] = ["process", "member", "pod"];

/** Renders the side panel: details of the selection, or an overview if nothing is selected. */
export function Details() {
  const dashboard = useDashboard();
  return (
    <div class="details">
      {dashboard.panel.value === undefined && <Why />}
      <SelectedEvent />
      <Compared />
      <Open panel={dashboard.panel.value} selected={dashboard.selected.value} />
    </div>
  );
}

function Open({ panel, selected }: { panel: Panel | undefined; selected: Selected | undefined }) {
  const { deps } = useDashboard();
  const { page } = useTexts();
  if (panel === "objects") return <Objects />;
  if (panel === "link") return <ShareLink />;
  if (deps.speedControl && panel === "experiments") return <LocalClusterRequired of={panel} />;
  if (panel === "experiments") return <Experiments />;
  if (panel === "logs") return <Logs />;
  if (panel === "labs") {
    const load = async () => (await import("../labs/labs.tsx")).Labs;
    return <LazyPanel key={panel} title={page.labs} load={load} />;
  }
  if (panel === "drills") {
    const load = async () => (await import("../drills/drills.tsx")).Drills;
    return <LazyPanel key={panel} title={page.drills} load={load} />;
  }
  return selected ? <SelectionDetails selected={selected} /> : <Overview />;
}

function SelectionDetails({ selected }: { selected: Selected }) {
  const dashboard = useDashboard();
  const texts = useTexts();
  const { details, nodes } = texts;

  const [type, a = "", b = ""] = selected.split("/");
  const key = type === "link" ? undefined : (selected as Key);
  const object = key && findObjectRef(key);
  const facts = key ? buildFacts(key, dashboard.table.value, texts) : [];

  const table = dashboard.table.value;
  const node = type === "pod" ? (table.get(selected as Key) as PodEntry | undefined)?.node : a;
  // Nothing runs on a hollow node, so neither it nor its pods have a shell.
  const isHollow = (table.get(`node/${node}`) as NodeEntry | undefined)?.pool !== undefined;
  const hasShell =
    (type === "node" || type === "pod") && !isHollow && dashboard.selectedTime.value === undefined;

  return (
    <>
      <PanelHeader
        title={key ? getDisplayName(key, texts) : nodes.link(a, b)}
        close={() => (dashboard.selected.value = undefined)}
      />
      {key && facts.length === 0 && <p class="note">{details.notFound}</p>}
      <FaultButtons selected={selected} />
      {facts.length > 0 && (
        <dl>
          {facts.map(([label, value]) => (
            <div key={label}>
              <dt>{label}</dt>
              <dd>{value}</dd>
            </div>
          ))}
        </dl>
      )}
      {key && <OpenLinks of={key} />}
      {hasShell && <ShellButton selected={selected} />}
      {type === "node" && <PodList node={a} />}
      {type === "node" && !dashboard.isLocked.value && <Links node={a} />}
      {object && <Why of={object} />}
      {key && <ObjectText of={key} />}
      {key && WITH_LOGS.includes(getEntryType(key)) && (
        <CollapsibleText
          title={details.logs}
          of={key}
          load={() => dashboard.requests.logs(logKey(key))}
          none={details.noLogs}
        />
      )}
      <Events selected={selected} />
    </>
  );
}

/** Returns the key of an entry's log. An etcd member's log is that of its process. */
const logKey = (key: Key): Key =>
  getEntryType(key) === "member" ? `process/${splitKey(key)[0]}/etcd` : key;

function ShellButton({ selected }: { selected: Selected }) {
  const dashboard = useDashboard();
  const { details } = useTexts();
  const [type, ...names] = selected.split("/");
  const name = names.join("/");
  const open = () => dashboard.openTerminal(type === "node" ? { node: name } : { pod: name });
  return (
    <button type="button" class="shell" onClick={open}>
      {details.shell}
    </button>
  );
}
