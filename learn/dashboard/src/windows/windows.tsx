import type { ToWorker, WindowRequest } from "@flotilla/recording";
import { type ComponentChild, render } from "preact";
import type { DashboardDeps } from "../state/deps.ts";
import { type EditorProps, EditorWindow } from "./editor-window.tsx";
import { PreviewWindow } from "./preview-window.tsx";

export interface WindowsDeps
  extends Pick<DashboardDeps, "fetch" | "after">,
    Pick<EditorProps, "loadEditor"> {
  worker: { postMessage(message: ToWorker): void };
}

/**
 * The URLs under which the dashboard lists Services and Ingresses. In the playground, they only
 * exist on the simulated host.
 */
const SIMULATED_URL = /^http:\/\/([^/]+\.)?localhost:7080\//;

/** The playground's editors and its preview. They are independent of the dashboard's layout. */
export class Windows {
  private readonly deps: WindowsDeps;
  /** The functions that close the open windows: editors by their ID, and the only preview. */
  private readonly closers = new Map<number | "preview", () => void>();

  constructor(deps: WindowsDeps) {
    this.deps = deps;
    document.addEventListener("click", (event) => {
      const url =
        event.target instanceof Element
          ? event.target.closest("a[target]")?.getAttribute("href")
          : undefined;
      if (!url || !SIMULATED_URL.test(url)) return;
      event.preventDefault();
      this.handle({ kind: "preview", url });
    });
  }

  handle(request: WindowRequest): void {
    const { fetch, after, loadEditor, worker } = this.deps;
    if (request.kind === "close-editor") return this.close(request.id);
    if (request.kind === "preview") {
      return this.open(
        "preview",
        <PreviewWindow
          url={request.url}
          fetch={fetch}
          after={after}
          onClose={() => this.close("preview")}
        />,
      );
    }
    const { id, path, text } = request;
    const onClose = (edited: string | undefined) => {
      this.close(id);
      worker.postMessage({ kind: "edited", id, text: edited });
    };
    this.open(
      id,
      <EditorWindow path={path} text={text} loadEditor={loadEditor} onClose={onClose} />,
    );
  }

  private open(key: number | "preview", content: ComponentChild): void {
    this.close(key);
    const opener = document.activeElement;
    const container = document.body.appendChild(document.createElement("div"));
    render(content, container);
    this.closers.set(key, () => {
      render(null, container);
      container.remove();
      if (opener instanceof HTMLElement) opener.focus();
    });
  }

  private close(key: number | "preview"): void {
    this.closers.get(key)?.();
    this.closers.delete(key);
  }
}
