// The state of the page. Everything that is drawn follows from these signals.
//
// 1. `latest` is the cluster as it is now. `table` is what the page shows: the same, or the cluster at `moment`.
// 2. Views never change the cluster directly: they call act(), inject() and heal(), and then see the change in the next frames.
import { applyFrame, type ClusterEvent, type Frame, type Key, type Table, type Trace, tableAt } from "@flotilla/recording";
import { computed, effect, type ReadonlySignal, type Signal, signal } from "@preact/signals";
import { findIncidents, type Incident } from "../story/incidents.ts";
import { type Actions, type Answer, createActions } from "./actions.ts";
import { readPlace, writePlace } from "./address.ts";
import { type Connection, followStream } from "./connection.ts";
import { createEditor, type Editor } from "./editor.ts";
import { EventLog } from "./event-log.ts";
import { type Fleet, fleetOf } from "./fleet.ts";
import { createGuide, type Guide } from "./guide.ts";
import { createLabs, type Labs } from "./labs.ts";
import { createPast } from "./past.ts";
import type { Ports } from "./ports.ts";
import { recordedRequests } from "./recorded.ts";
import { createRequests, type Requests } from "./requests.ts";
import { createTerminals, type Terminals } from "./terminals.ts";
import { followTrace } from "./trace.ts";

/** An entry of the table, or the link between two machines. */
export type Selected = Key | `link/${string}/${string}`;
/** What can be open at the side. */
export type Panel = "labs" | "objects" | "experiments" | "logs" | "link";

export interface Page extends Guide, Terminals, Actions {
  ports: Ports;
  requests: Requests;
  connection: ReadonlySignal<Connection>;
  latest: ReadonlySignal<Table>;
  table: ReadonlySignal<Table>;
  /** `table`, arranged by machine. */
  fleet: ReadonlySignal<Fleet>;
  /** The table of the moment with which the shown one is compared. */
  compared: ReadonlySignal<Table | undefined>;
  /** Undefined: the page shows the cluster as it is now. */
  moment: Signal<number | undefined>;
  /** The value of `moment` at the end of the time axis. A recording has an end, and a live cluster has none. */
  end: number | undefined;
  comparedMoment: Signal<number | undefined>;
  events: EventLog;
  /** Changes with each new event, so that views of `events` are drawn again. */
  eventsVersion: ReadonlySignal<number>;
  /** What somebody broke until the shown moment, and what followed. */
  incidents: ReadonlySignal<readonly Incident[]>;
  /** The earliest recorded moment. */
  start: ReadonlySignal<number>;
  /** Whether the server left out events of minor rows. */
  thinned: ReadonlySignal<boolean>;
  /** Loads the events since this moment, if they are not there yet. */
  loadSince(from: number): void;
  selected: Signal<Selected | undefined>;
  /** What is open at the side, in place of the selected part. */
  panel: Signal<Panel | undefined>;
  editor: Editor;
  /** The parts whose logs are beside each other. Undefined until somebody chooses: those of the store. */
  logs: Signal<readonly Key[] | undefined>;
  labs: Labs;
  /** The event that somebody picked on the time axis. */
  event: Signal<ClusterEvent | undefined>;
  /** What the picked event caused, if it is a request. */
  trace: ReadonlySignal<Trace | undefined>;
  /** Parts that are marked for a moment, because the shown request passes them. */
  marked: Signal<ReadonlySet<Key>>;
}

export function createPage(ports: Ports): Page {
  const { recorded } = ports;
  const requests = recorded ? recordedRequests(recorded) : createRequests(ports);
  const place = readPlace(ports.address.read());
  const connection = signal<Connection>("connecting");
  const latest = signal<Table>(new Map());
  const eventsVersion = signal(0);
  const events = new EventLog();
  const moment = signal(place.at ?? recorded?.to);
  const comparedMoment = signal(place.with);
  const selected = signal<Selected | undefined>(place.on);
  const past = createPast({ ports, requests, events, changed: () => eventsVersion.value++ });
  const shown = past.tableAt(moment);
  const table = computed(() => (moment.value === undefined ? latest.value : (shown.value ?? latest.value)));
  const event = signal<ClusterEvent | undefined>();
  const panel = signal<Panel | undefined>();
  const actions = createActions(requests);

  effect(() => ports.address.write(writePlace({ at: moment.value, with: comparedMoment.value, on: selected.value })));
  effect(() => {
    if (selected.value) panel.value = undefined;
  });
  effect(() => {
    if (ports.scenario?.told.value.isInLab) panel.value = "labs";
  });
  const show = (frame: Frame) => {
    latest.value = applyFrame(latest.value, frame);
    if (frame.full) past.connected(frame.at);
    events.add(frame.events);
    if (frame.events.length > 0) eventsVersion.value++;
  };
  if (recorded) {
    connection.value = "open";
    show(tableAt(recorded.frames, recorded.to));
  } else {
    followStream(ports, show, (state) => {
      connection.value = state;
    });
  }

  const tell = (answer: Answer | undefined) => {
    actions.answer.value = answer;
  };
  return {
    ...createGuide(ports),
    ...createTerminals(),
    ...actions,
    ports,
    requests,
    connection,
    latest,
    table,
    fleet: computed(() => fleetOf(table.value)),
    compared: past.tableAt(comparedMoment),
    moment,
    end: recorded?.to,
    comparedMoment,
    events,
    eventsVersion,
    incidents: computed(() => {
      void eventsVersion.value; // read, so that this runs again after each new event
      return findIncidents(events.between(0, (moment.value ?? Number.POSITIVE_INFINITY) + 1));
    }),
    start: past.start,
    thinned: past.thinned,
    loadSince: past.loadSince,
    selected,
    panel,
    editor: createEditor(requests, (reply) => tell(reply && { ok: true, reply })),
    logs: signal<readonly Key[] | undefined>(undefined),
    labs: createLabs(ports, tell),
    event,
    trace: followTrace(event, requests),
    marked: signal<ReadonlySet<Key>>(new Set()),
  };
}
