import { loadJq } from "jq-wasm";
import { loadPage } from "../dashboard/control/web-access.ts";
import type { DashboardSocket } from "../dashboard/messages.ts";
import type { Playground } from "../dashboard/playground.ts";
import { openTerminal } from "../dashboard/terminal.ts";
import type { Desktop } from "../terminal/desktop.ts";

/**
 * A user at one of the dashboard's terminals. The bodies of previewed pages are added to the
 * terminal's text.
 */
export class Typist {
  /** What the terminal has shown since the last `clear()`. */
  text = "";
  /** Returns what the user saves in an editor. */
  edit = (text: string): string => text;
  private readonly listeners = new Map<string, (text: string) => void>();
  private loadingPages = 0;
  private pages = "";

  constructor(playground: Playground, jq: Desktop["jq"]) {
    const desktop: Desktop = {
      jq,
      edit: async (_path, text) => this.edit(text),
      preview: async (url) => {
        this.loadingPages++;
        const page = await loadPage(playground, url);
        this.pages += "problem" in page ? page.problem : page.body;
        this.loadingPages--;
      },
    };
    const socket: DashboardSocket = {
      send: (text) => (this.text += text.replaceAll("\r", "")),
      on: (event, listener) => this.listeners.set(event, listener),
    };
    openTerminal(playground, desktop, socket, new URLSearchParams({ columns: "1000" }));
  }

  /** Returns whether the shell waits for a command. */
  get isAtPrompt(): boolean {
    return this.loadingPages === 0 && /(^|\n|\x1b\[H)\$ $/.test(this.text.slice(-10));
  }

  get output(): string {
    return this.text + this.pages;
  }

  clear(): void {
    this.text = this.pages = "";
  }

  type(keys: string): void {
    this.listeners.get("typed")?.(keys.replaceAll("\n", "\r"));
  }

  close(): void {
    this.listeners.get("close")?.("");
  }
}

/** Runs jq in this process. */
export async function localJq(): Promise<Desktop["jq"]> {
  const jq = await loadJq();
  return async ({ input, filter, flags }) => jq.raw(input, filter, flags);
}
