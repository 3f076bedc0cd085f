import type { Excerpt } from "@flotilla/recording";
import type { ReadonlySignal } from "@preact/signals";

/** A terminal that is connected to a shell. */
export interface Screen {
  /** Fits the terminal into its element, and gives it the keyboard. */
  show(): void;
  /** Writes text as if somebody had pasted it, as soon as the shell is ready. */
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

/** How fast time passes in a cluster that runs in the browser. */
export interface Tempo {
  /** Seconds in the cluster for each second of real time. */
  speed: ReadonlySignal<number>;
  /** The same as it really is. A busy browser is slower than it should be. */
  reached: ReadonlySignal<number>;
  choose(speed: number): void;
}

/** What a link to a cluster in the browser may contain. */
export interface ScenarioPort {
  /** What the link asks the reader, or why it can't happen. And whether a lab goes on in a saved cluster. */
  told: ReadonlySignal<{ question?: string; problem?: string; isInLab?: boolean }>;
  /** Makes a link that opens a cluster like this one. A saved file has none, since it belongs to no site. */
  link?(question: string): Promise<string>;
}

/** What the page needs from the browser. Tests hand in their own. */
export interface Ports {
  /** Unix milliseconds. The page and flotillad run on the same machine, so that their clocks agree. */
  now(): number;
  /** Calls `action` once after this time. Returns a function that cancels it. */
  after(ms: number, action: () => void): () => void;
  /** Opens a WebSocket to a path of the page's own server. */
  socket(path: string): WebSocket;
  fetch(path: string, init?: RequestInit): Promise<Response>;
  /** Saves what a request returns. Without it, the browser follows the link by itself. */
  download?(path: string): Promise<void>;
  /** Saves a text as a file of the reader. */
  saveFile(name: string, text: string): void;
  storage: Pick<Storage, "getItem" | "setItem">;
  /** The part of the address after "#", which says what the page shows. */
  address: { read(): string; write(hash: string): void; whole(): string };
  copy(text: string): Promise<void>;
  languages: readonly string[];
  /** Loads the terminal's screen. Without it, the page has no terminals. */
  loadScreen?(): Promise<{ openScreen: OpenScreen }>;
  /** Only a cluster in the browser has it. */
  tempo?: Tempo;
  scenario?: ScenarioPort;
  /** Whether the site's other pages are beside this one. */
  hasSite?: boolean;
  /** Whether newcomers may begin with a guide, which breaks some of the cluster's machines. */
  hasGuide?: boolean;
  /** The address of the whole page, if this one is a part of another page. */
  wholePage?: string;
  /** The page shows this instead of a cluster. */
  recorded?: Excerpt;
}
