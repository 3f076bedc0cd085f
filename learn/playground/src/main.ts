// The Web Worker's entry point: runs a cluster in real time and serves the dashboard's messages.
import type { DrillFiles } from "@flotilla/exercises/drills";
import { formatLink, parseLink } from "@flotilla/exercises/drills/link.ts";
import type { Begin, FromWorker, ToWorker } from "@flotilla/recording";
import { type Routes, serve } from "./dashboard/messages.ts";
import { type Opened, openCluster } from "./dashboard/open.ts";
import { type JqWorker, PageDesktop } from "./dashboard/page-desktop.ts";
import type { SavedCluster } from "./dashboard/saved.ts";
import { streamTo } from "./dashboard/stream.ts";
import { openTerminal } from "./dashboard/terminal.ts";
import { SavedDrills } from "./drills/saved-drills.ts";
import { TabDrills } from "./drills/tab-drills.ts";
import type { LabFiles } from "./labs/classroom.ts";
import { type DatabaseFactory, indexedDbStorage } from "./labs/indexeddb-storage.ts";
import { createClassroomOpener, serveLabs } from "./labs/open-labs.ts";
import { Pacer } from "./pacer.ts";
import { unpack } from "./scenario/packed.ts";
import { readScenario, type Scenario } from "./scenario/scenario.ts";
import { BUG_LOG } from "./virtual/bugs.ts";

/** How often the simulated time is sent to the dashboard. */
const TIME_MS = 250;
/** How often a drill is saved, if the user has done anything. */
const SAVE_MS = 1000;

/** The subset of a Web Worker's global scope that is used here. */
interface WorkerScope {
  onmessage: ((event: { data: ToWorker }) => void) | null;
  postMessage(message: FromWorker): void;
  readonly indexedDB: DatabaseFactory;
  readonly Worker: new (url: string, options: { type: "module" }) => JqWorker;
  /** Shows an error in the browser's console. */
  reportError(error: Error): void;
}
// This package uses Node's types, which don't include it.
const scope = globalThis as unknown as WorkerScope;
const realTime = {
  nowMs: () => performance.now(),
  pause: (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms)),
};
const randomKey = () => crypto.getRandomValues(new Uint8Array(32));

const savedDrills = () =>
  new SavedDrills(indexedDbStorage(scope.indexedDB, "flotilla-drills"), Date.now);
const showLink = (drill: string) => scope.postMessage({ kind: "scenario", drill });

async function fetchJson<T>(url: string): Promise<T> {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url}: ${response.status} ${response.statusText}`);
  return response.json() as Promise<T>;
}

async function begin(options: Begin): Promise<(message: ToWorker) => void> {
  const { scenario: text, saved: packed, drill, jq } = options;
  const link = drill === undefined ? undefined : formatLink(parseLink(drill));
  if (link) showLink(link);
  const resumed = link ? await savedDrills().read(link) : undefined;
  const saved = packed
    ? (JSON.parse(await unpack(packed, "gzip")) as SavedCluster)
    : resumed?.cluster;

  const reportError = (problem: Error) =>
    scope.postMessage({ kind: "scenario", problem: problem.message });
  const scenario = await readScenario(text ?? "{}").catch((error: Error): Scenario => {
    reportError(error);
    return {};
  });
  if (saved?.lab) scope.postMessage({ kind: "scenario", isInLab: true });
  if (scenario.question) scope.postMessage({ kind: "scenario", question: scenario.question });

  const seed = new DataView(crypto.getRandomValues(new Uint8Array(4)).buffer).getUint32(0);
  const first = saved?.speed ?? scenario.speed ?? 1;
  let pacer: Pacer | undefined;
  const opened = openCluster({
    scenario,
    saved,
    drill: resumed?.drill,
    seed,
    nowMs: Date.now(),
    speed: () => pacer?.speed ?? first,
  });

  pacer = new Pacer(opened.simulator, realTime);
  pacer.speed = first;
  opened.scenarioDone.catch(reportError);
  opened.simulator.follow(BUG_LOG, (stack) => scope.reportError(new Error(stack)));

  const startJq = jq === undefined ? undefined : () => new scope.Worker(jq, { type: "module" });
  const desktop = new PageDesktop((request) => scope.postMessage(request), startJq);
  return serveDashboard(opened, pacer, desktop, openClassroom(opened, options));
}

/** Returns the sockets of labs and drills, whose files are loaded on demand. */
function openClassroom(
  { playground }: Opened,
  { labs: labsUrl, drills: drillsUrl, drill }: Begin,
): Routes["sockets"] {
  const storage = indexedDbStorage(scope.indexedDB, "flotilla-labs");
  const classroom = createClassroomOpener(playground, {
    files: () => fetchJson<LabFiles>(labsUrl),
    storage,
    randomKey,
  });
  const labs: Routes["sockets"][string] = (socket) =>
    void serveLabs(classroom(), socket, playground.language);
  if (drillsUrl === undefined) return { labs };
  const deps = {
    files: () => fetchJson<DrillFiles>(drillsUrl),
    classroom,
    saved: savedDrills(),
    onLink: showLink,
  };
  const drills = new TabDrills(playground, deps, drill !== undefined);
  playground.drills = drills;
  setInterval(() => void drills.save(), SAVE_MS);
  return { labs, drills: (socket) => void drills.connect(socket, playground.language) };
}

/** Runs the simulated clock. Returns the handler of the dashboard's messages. */
function serveDashboard(
  { simulator, playground, handlers }: Opened,
  pacer: Pacer,
  desktop: PageDesktop,
  classroomSockets: Routes["sockets"],
): (message: ToWorker) => void {
  const postTime = () => {
    const { speed, reached } = pacer;
    scope.postMessage({ kind: "time", now: simulator.epochMs + simulator.nowMs, speed, reached });
  };

  postTime();
  setInterval(postTime, TIME_MS);
  void pacer.run(new AbortController().signal);

  const receive = serve(
    {
      handlers,
      sockets: {
        stream: (socket) => streamTo(socket, playground.observation, realTime.pause),
        ...classroomSockets,
        terminal: (socket, query) => openTerminal(playground, desktop, socket, query),
      },
    },
    (message) => scope.postMessage(message),
  );

  return (message) => {
    if (message.kind === "visible") return void (pacer.isStopped = !message.isVisible);
    if (message.kind === "open") {
      const language = new URLSearchParams(message.path.split("?")[1]).get("language");
      if (language) playground.language = language === "es" ? "es" : "en";
    }
    if (message.kind === "edited") {
      playground.userActions++;
      return desktop.edited(message);
    }
    if (message.kind !== "speed") return receive(message);
    pacer.speed = message.speed;
    postTime();
  };
}

let running: Promise<(message: ToWorker) => void>;
scope.onmessage = ({ data }) => {
  if (data.kind === "begin") {
    running = begin(data);
  } else {
    void running.then((receive) => receive(data));
  }
};
