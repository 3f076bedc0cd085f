import type { Excerpt } from "@flotilla/recording";
import type { ReadonlySignal } from "@preact/signals";

/** A terminal that is connected to a shell. */
export interface Screen {
  /** Fits the terminal to its element and focuses it. */
  show(): void;
  /** Pastes text as soon as the shell is ready. */
  type(text: string): void;
  /** Sends what a key sends, such as "\t". */
  press(key: string): void;
  close(): void;
}
export type OpenScreen = (
  element: HTMLElement,
  connect: (columns: number, rows: number) => WebSocket,
  words: { ended: string; failed: string },
) => Screen;

/** The speed of a playground cluster's simulated time. */
export interface SpeedControl {
  /** Simulated seconds per real second. */
  speed: ReadonlySignal<number>;
  /** The actual speed, which is lower if the browser can't keep up. */
  reached: ReadonlySignal<number>;
  choose(speed: number): void;
}

/** A playground cluster's scenario link. */
export interface ScenarioLink {
  /**
   * The scenario's question or error, whether a saved cluster has a lab in progress, and the query
   * string of the drill's link.
   */
  info: ReadonlySignal<{ question?: string; problem?: string; isInLab?: boolean; drill?: string }>;
  /**
   * Creates a link to a copy of this cluster. Unavailable in a saved file, which has no public URL.
   */
  link?(question: string): Promise<string>;
}

/** The dashboard's browser dependencies, which tests replace. */
export interface DashboardDeps {
  /**
   * Returns the time in Unix milliseconds. The browser and flotillad run on the same host, so their
   * clocks agree.
   */
  now(): number;
  /** Calls `action` once after this time. Returns a function that cancels it. */
  after(ms: number, action: () => void): () => void;
  /** Opens a WebSocket to a path on the dashboard's server. */
  socket(path: string): WebSocket;
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** Saves a response as a file. If undefined, the browser follows the link itself. */
  download?(path: string): Promise<void>;
  /** Saves a text as a download. */
  saveFile(name: string, text: string): void;
  storage: Pick<Storage, "getItem" | "setItem">;
  /** The URL fragment, which holds the view state. */
  address: { read(): string; write(hash: string): void; href(): string };
  copy(text: string): Promise<void>;
  languages: readonly string[];
  /** Loads the terminal emulator. If undefined, terminals are disabled. */
  loadScreen?(): Promise<{ openScreen: OpenScreen }>;
  /** The control for the speed of simulated time, which only the playground has. */
  speedControl?: SpeedControl;
  scenario?: ScenarioLink;
  /** Whether drills are unavailable, as in a saved playground cluster. */
  lacksDrills?: boolean;
  /** Whether to show the playground's navigation links. */
  hasNavigation?: boolean;
  /** The URL of the source repository, if the playground was built with one. */
  sourceUrl?: string | undefined;
  /** Whether to offer the guided tour, which stops and partitions nodes. */
  hasGuide?: boolean;
  /** The standalone URL, if the dashboard is embedded in another page. */
  standaloneUrl?: string;
  /** A recording to show instead of a live cluster. */
  recorded?: Excerpt;
}
