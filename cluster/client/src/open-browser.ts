import { spawn } from "node:child_process";

const OPENERS: Partial<Record<NodeJS.Platform, string[]>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};

/**
 * Opens a URL in the user's browser. Does nothing if there is none, since the URL was already
 * printed.
 */
export function openBrowser(url: string): Promise<void> {
  return new Promise((resolve) => {
    const [executable, ...args] = OPENERS[process.platform] ?? ["xdg-open"];
    const child = spawn(executable!, [...args, url], { detached: true, stdio: "ignore" });
    child.on("error", () => resolve());
    child.on("spawn", () => {
      child.unref();
      resolve();
    });
  });
}
