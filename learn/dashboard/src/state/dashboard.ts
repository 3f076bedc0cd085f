// The dashboard's state. All views render from these signals.
//
// 1. `latest` is the live cluster. `table` is what is displayed: the same, or the cluster at
//    `selectedTime`.
// 2. Views never change the cluster directly: they call act(), inject() and heal(), and see the
//    result in later frames.
// 3. While `isLocked`, there are no events and no past: the server withholds them.
import {
  applyFrame,
  type ClusterEvent,
  type Frame,
  type Key,
  listEntries,
  type Table,
  type Trace,
  tableAt,
} from "@flotilla/recording";
import {
  computed,
  effect,
  type ReadonlySignal,
  type Signal,
  signal,
  untracked,
} from "@preact/signals";
import { findIncidents, type Incident } from "../incidents/incidents.ts";
import { type ActionResult, type Actions, createActions } from "./actions.ts";
import { formatViewState, parseViewState, type View } from "./address.ts";
import { type Connection, followStream } from "./connection.ts";
import type { DashboardDeps } from "./deps.ts";
import { createDrills, type Drills } from "./drills.ts";
import { createEditor, type Editor } from "./editor.ts";
import { EventLog } from "./event-log.ts";
import { buildFleet, type Fleet } from "./fleet.ts";
import { createGuide, type Guide } from "./guide.ts";
import { createHistory } from "./history-view.ts";
import { createLabs, type Labs } from "./labs.ts";
import { createLayout, type Layout } from "./layout.ts";
import { recordedRequests } from "./recorded.ts";
import { createRequests, type Requests } from "./requests.ts";
import { createTerminals, type Terminals } from "./terminals.ts";
import { followTrace } from "./trace.ts";

/** A table entry, or the link between two nodes. */
export type Selected = Key | `link/${string}/${string}`;
/** The side panels. */
export type Panel = "labs" | "drills" | "objects" | "experiments" | "logs" | "link";

export interface Dashboard extends Guide, Terminals, Actions {
  deps: DashboardDeps;
  requests: Requests;
  connection: ReadonlySignal<Connection>;
  latest: ReadonlySignal<Table>;
  table: ReadonlySignal<Table>;
  /** The displayed table, grouped by node. */
  fleet: ReadonlySignal<Fleet>;
  /** The table at the comparison time. */
  compared: ReadonlySignal<Table | undefined>;
  /** The displayed time, or undefined for the live view. */
  selectedTime: Signal<number | undefined>;
  /** The value of `selectedTime` at the end of the timeline. Undefined for a live cluster. */
  end: number | undefined;
  comparedTime: Signal<number | undefined>;
  events: EventLog;
  /** Changes with each new event, so that views of `events` are drawn again. */
  eventsVersion: ReadonlySignal<number>;
  /** The incidents up to the displayed time. */
  incidents: ReadonlySignal<readonly Incident[]>;
  /** The earliest recorded timestamp. */
  start: ReadonlySignal<number>;
  /** Whether the server left out events of minor rows. */
  thinned: ReadonlySignal<boolean>;
  /** Loads the events since this timestamp, unless they are already loaded. */
  loadSince(from: number): void;
  selected: Signal<Selected | undefined>;
  view: Signal<View>;
  /** The namespace of the workloads and pods that are shown, or "" for all but kube-*. */
  namespace: Signal<string>;
  /** Whether etcd's leader and Raft logs are shown. A lab about something else hides them. */
  showsRaft: ReadonlySignal<boolean>;
  /**
   * Selects the election to replay: the first with a campaign at or after this time, or by default
   * the latest.
   */
  electionSince: Signal<number | undefined>;
  /** The open side panel, which replaces the selection's details. */
  panel: Signal<Panel | undefined>;
  layout: Layout;
  editor: Editor;
  /** The sources of the side-by-side logs. The default is the etcd members. */
  logs: Signal<readonly Key[] | undefined>;
  labs: Labs;
  drills: Drills;
  /** Whether a drill is running, so that everything that would give its cause away is hidden. */
  isLocked: ReadonlySignal<boolean>;
  /** The event selected on the timeline. */
  event: Signal<ClusterEvent | undefined>;
  /** The selected event's trace, if it is a request. */
  trace: ReadonlySignal<Trace | undefined>;
  /** Components that are highlighted while a trace is replayed. */
  marked: Signal<ReadonlySet<Key>>;
}

export function createDashboard(deps: DashboardDeps): Dashboard {
  const { recorded } = deps;
  const requests = recorded ? recordedRequests(recorded) : createRequests(deps);
  const viewState = parseViewState(deps.address.read());
  const connection = signal<Connection>("connecting");
  const latest = signal<Table>(new Map());
  const eventsVersion = signal(0);
  const events = new EventLog();
  const selectedTime = signal(viewState.at ?? recorded?.to);
  const comparedTime = signal(viewState.with);
  const selected = signal<Selected | undefined>(viewState.on);
  const past = createHistory({ deps, requests, events, changed: () => eventsVersion.value++ });
  const pastTable = past.tableAt(selectedTime);
  const table = computed(() =>
    selectedTime.value === undefined ? latest.value : (pastTable.value ?? latest.value),
  );
  const event = signal<ClusterEvent | undefined>();
  const view = signal(viewState.view ?? "nodes");
  const panel = signal<Panel | undefined>();
  const actions = createActions(requests);
  const isLocked = computed(
    () => !recorded && listEntries(latest.value, "cluster").next().value?.[1].isLocked === true,
  );

  effect(() => {
    const shown = view.value === "nodes" ? undefined : view.value;
    deps.address.write(
      formatViewState({
        at: selectedTime.value,
        with: comparedTime.value,
        on: selected.value,
        view: shown,
      }),
    );
  });
  effect(() => {
    if (selected.value) panel.value = undefined;
  });
  effect(() => {
    if (deps.scenario?.info.value.isInLab) panel.value = "labs";
  });
  const show = (frame: Frame) => {
    latest.value = applyFrame(latest.value, frame);
    if (frame.full) {
      if (isLocked.peek()) {
        past.forget();
      } else {
        past.connected(frame.at);
      }
    }
    events.add(frame.events);
    if (frame.events.length > 0) eventsVersion.value++;
  };
  if (recorded) {
    connection.value = "open";
    show(tableAt(recorded.frames, recorded.to));
  } else {
    followStream(deps, show, (state) => {
      connection.value = state;
    });
  }

  const notify = (result: ActionResult | undefined) => {
    actions.answer.value = result;
  };
  const labs = createLabs(deps, notify);
  const dashboard: Dashboard = {
    ...createGuide(deps),
    ...createTerminals(),
    ...actions,
    deps,
    requests,
    connection,
    latest,
    table,
    fleet: computed(() => buildFleet(table.value)),
    compared: past.tableAt(comparedTime),
    selectedTime,
    end: recorded?.to,
    comparedTime,
    events,
    eventsVersion,
    incidents: computed(() => {
      void eventsVersion.value; // subscribe to new events
      return findIncidents(events.between(0, (selectedTime.value ?? Number.POSITIVE_INFINITY) + 1));
    }),
    start: past.start,
    thinned: past.thinned,
    loadSince: past.loadSince,
    selected,
    view,
    namespace: signal(""),
    showsRaft: computed(() => (labs.classroom.value?.lab?.shows ?? "raft") === "raft"),
    electionSince: signal<number | undefined>(undefined),
    panel,
    layout: createLayout(deps),
    editor: createEditor(requests, (reply) => notify(reply && { ok: true, reply })),
    logs: signal<readonly Key[] | undefined>(undefined),
    labs,
    drills: createDrills(deps),
    isLocked,
    event,
    trace: followTrace(event, requests),
    marked: signal<ReadonlySet<Key>>(new Set()),
  };
  showDrills(dashboard);
  showLabs(dashboard);
  return dashboard;
}

/**
 * Shows the picture that a lab's step asks for. In between, the learner can choose another view.
 */
function showLabs({ labs, namespace, view }: Dashboard): void {
  const lab = computed(() => labs.classroom.value?.lab);
  const labNamespace = computed(() => lab.value?.namespace ?? "");
  const picture = computed(() => lab.value?.shows);
  effect(() => {
    namespace.value = labNamespace.value;
  });
  effect(() => {
    if (labNamespace.value === "" || picture.value === undefined) return;
    view.value = picture.value === "raft" ? "nodes" : picture.value;
  });
}

/**
 * Switches to the live view and opens the drill's panel and a terminal whenever a drill begins,
 * however it was started.
 */
function showDrills(dashboard: Dashboard): void {
  const { deps, isLocked, panel, selected, terminals, view } = dashboard;
  const open = () => {
    selected.value = undefined;
    panel.value = "drills";
    // The learner reads the ticket first, so the terminal doesn't take the focus.
    if (deps.loadScreen && terminals.value.length === 0) dashboard.openTerminal({ isQuiet: true });
  };
  effect(() => {
    if (!isLocked.value) return;
    for (const each of [dashboard.selectedTime, dashboard.comparedTime, dashboard.event]) {
      each.value = undefined;
    }
    if (view.peek() === "election") view.value = "nodes";
    untracked(open);
  });
  // A link's drill is shown while the cluster is still starting, and also if it is over.
  const hasLink = computed(() => Boolean(deps.scenario?.info.value.drill));
  effect(() => {
    if (hasLink.value && !isLocked.peek()) untracked(open);
  });
}
