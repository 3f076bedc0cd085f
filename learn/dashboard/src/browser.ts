import type { DashboardDeps } from "./state/deps.ts";

/**
 * Returns localStorage, or an in-memory substitute where the browser denies it, as some do in a
 * cross-origin iframe.
 */
function storage(): DashboardDeps["storage"] {
  try {
    return localStorage;
  } catch {
    const kept = new Map<string, string>();
    return {
      getItem: (key) => kept.get(key) ?? null,
      setItem: (key, value) => void kept.set(key, value),
    };
  }
}

/** The dependencies, implemented with the real browser APIs. */
export const browser: DashboardDeps = {
  now: Date.now,
  after(ms, action) {
    const timer = setTimeout(action, ms);
    return () => clearTimeout(timer);
  },
  socket: (path) => new WebSocket(new URL(path, location.href.replace(/^http/, "ws"))),
  fetch: (path, init) => fetch(path, init),
  saveFile(name, text) {
    const link = document.createElement("a");
    link.href = URL.createObjectURL(new Blob([text]));
    link.download = name;
    link.click();
    URL.revokeObjectURL(link.href);
  },
  storage: storage(),
  address: {
    read: () => location.hash,
    write: (hash) => history.replaceState(null, "", hash || location.pathname),
    href: () => location.href,
  },
  copy: (text) => navigator.clipboard.writeText(text),
  languages: navigator.languages,
};
