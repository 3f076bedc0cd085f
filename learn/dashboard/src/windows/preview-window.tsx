// Shows a web page of the simulated cluster. The page is untrusted, since a shared link can create
// any pod. Its frame is sandboxed without scripts, forms and popups, and inherits the playground's
// Content Security Policy, so it can't reach other servers either.
import type { PreviewPage } from "@flotilla/recording";
import { useEffect, useRef, useState } from "preact/hooks";
import type { DashboardDeps } from "../state/deps.ts";
import { windowTexts } from "./texts.ts";
import { Window } from "./window.tsx";

export interface PreviewProps extends Pick<DashboardDeps, "fetch" | "after"> {
  url: string;
  onClose(): void;
}

/** Elements that would load other files or navigate the frame. */
const REMOVED = "script, link, meta, base, iframe, frame, object, embed, style";

/**
 * Replaces the content of the frame. Styles go through the CSSOM, because the policy blocks inline
 * ones.
 */
function show(frame: HTMLIFrameElement, body: string, { isHtml }: { isHtml: boolean }): void {
  const target = frame.contentDocument;
  const view = target?.defaultView;
  if (!target || !view) return;
  const page = new DOMParser().parseFromString(isHtml ? body : "", "text/html");
  if (!isHtml) page.body.appendChild(page.createElement("pre")).textContent = body;
  const styles = [...page.querySelectorAll("style")].map(({ textContent }) => textContent);
  const sheet = new view.CSSStyleSheet();
  sheet.replaceSync(["body > pre:only-child { white-space: pre-wrap; }", ...styles].join("\n"));
  for (const element of page.querySelectorAll(REMOVED)) element.remove();
  for (const element of page.querySelectorAll("[src]:not([src^='data:']), [srcset]")) {
    element.removeAttribute("src");
    element.removeAttribute("srcset");
  }
  target.adoptedStyleSheets = [sheet];
  target.documentElement.replaceWith(page.documentElement);
  for (const element of target.querySelectorAll<HTMLElement>("[style]")) {
    element.style.cssText = element.getAttribute("style") ?? "";
  }
}

export function PreviewWindow({ url: first, fetch, after, onClose }: PreviewProps) {
  const texts = windowTexts();
  const frame = useRef<HTMLIFrameElement>(null);
  const input = useRef<HTMLInputElement>(null);
  // An object, so that visiting the same URL again reloads it.
  const [visit, setVisit] = useState({ url: first });
  const [isReady, setReady] = useState(false);
  const [status, setStatus] = useState(texts.connecting);

  const go = (url: string) => {
    if (input.current) input.current.value = url;
    setVisit({ url });
  };

  useEffect(() => {
    if (!isReady) return;
    let isCurrent = true;

    const load = async () => {
      const response = await fetch(`preview?${new URLSearchParams(visit)}`);
      const page: PreviewPage = response.ok
        ? await response.json()
        : { problem: `HTTP ${response.status}` };
      if (!isCurrent || !frame.current) return;
      if ("problem" in page) {
        show(frame.current, texts.unreachable(page.problem), { isHtml: false });
        return setStatus(page.problem);
      }

      const { headers, body } = page;
      // Like a browser, this guesses the type if the server doesn't name it.
      const isHtml = headers["content-type"]?.startsWith("text/html") ?? /^\s*</.test(body);
      show(frame.current, body, { isHtml });
      setStatus(texts.status(page.status));

      const refreshSeconds = Number.parseInt(headers["refresh"] ?? "", 10);
      if (refreshSeconds > 0) after(refreshSeconds * 1000, () => isCurrent && void load());
    };

    const follow = (event: MouseEvent) => {
      // The target belongs to the frame, so it isn't an instance of this window's Element.
      const link = (event.target as Element).closest("a, area");
      if (!link) return;
      event.preventDefault();
      const url = URL.parse(link.getAttribute("href") ?? "", visit.url);
      if (url) go(url.href.replace(/#.*/, ""));
    };

    const content = frame.current?.contentDocument;
    content?.addEventListener("click", follow);
    setStatus(texts.connecting);
    void load();

    return () => {
      isCurrent = false;
      content?.removeEventListener("click", follow);
    };
  }, [visit, isReady]);

  const submit = (event: Event) => {
    event.preventDefault();
    const text = input.current?.value.trim() ?? "";
    go(text.includes("://") ? text : `http://${text}`);
  };

  const bar = (
    <>
      <form onSubmit={submit}>
        <input ref={input} aria-label={texts.address} defaultValue={first} spellcheck={false} />
        <button type="submit">{texts.reload}</button>
      </form>
      <button type="button" aria-label={texts.close} title={texts.close} onClick={onClose}>
        ✕
      </button>
    </>
  );

  return (
    <Window kind="preview" label={texts.preview} bar={bar} status={status}>
      <iframe
        ref={frame}
        title={texts.preview}
        sandbox="allow-same-origin"
        srcdoc="<!doctype html>"
        onLoad={() => setReady(true)}
      />
    </Window>
  );
}
