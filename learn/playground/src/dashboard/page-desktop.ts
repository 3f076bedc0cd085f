import { raceAbort } from "@flotilla/base";
import type { ToWorker, WindowRequest } from "@flotilla/recording";
import type { JqResult } from "jq-wasm";
import type { Desktop } from "../terminal/desktop.ts";
import type { JqRequest } from "../terminal/jq.ts";

/** The subset of a Web Worker that is used here. */
export interface JqWorker {
  onmessage: (event: { data: JqResult | undefined }) => void;
  onerror: () => void;
  postMessage(request: JqRequest): void;
  terminate(): void;
}

/** Opens windows on the dashboard's page, and runs jq in workers of its own. */
export class PageDesktop implements Desktop {
  private readonly post: (request: WindowRequest) => void;
  private readonly startJq: (() => JqWorker) | undefined;
  private readonly editors = new Map<number, (text: string | undefined) => void>();
  private lastId = 0;

  /** @param startJq undefined if jq isn't available */
  constructor(post: PageDesktop["post"], startJq: PageDesktop["startJq"]) {
    this.post = post;
    this.startJq = startJq;
  }

  async edit(path: string, text: string, signal: AbortSignal): Promise<string | undefined> {
    const id = ++this.lastId;
    this.post({ kind: "edit", id, path, text });
    try {
      return await raceAbort(signal, new Promise((resolve) => this.editors.set(id, resolve)));
    } finally {
      this.editors.delete(id);
      if (signal.aborted) this.post({ kind: "close-editor", id });
    }
  }

  edited({ id, text }: Extract<ToWorker, { kind: "edited" }>): void {
    this.editors.get(id)?.(text);
  }

  preview(url: string): void {
    this.post({ kind: "preview", url });
  }

  readonly jq: Desktop["jq"] = async (request, signal) => {
    const worker = this.startJq?.();
    if (!worker) {
      throw new Error("a saved cluster doesn't include jq. Use kubectl's -o jsonpath instead");
    }
    const finished = new Promise<JqResult | undefined>((resolve) => {
      worker.onmessage = ({ data }) => resolve(data);
      worker.onerror = () => resolve(undefined);
    });
    worker.postMessage(request);
    const result = await raceAbort(signal, finished).finally(() => worker.terminate());
    if (!result) throw new Error("it couldn't be downloaded, or has run out of memory");
    return result;
  };
}
