import { spawn } from "node:child_process";
import { once } from "node:events";

const OPENERS: Partial<Record<NodeJS.Platform, string[]>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start", ""],
};

/**
 * Opens a URL or a file in the user's browser.
 * @throws Error if the program that opens it can't be started
 */
export async function startBrowser(target: string): Promise<void> {
  const [executable, ...args] = OPENERS[process.platform] ?? ["xdg-open"];
  const child = spawn(executable!, [...args, target], { detached: true, stdio: "ignore" });
  await once(child, "spawn").catch((cause) => {
    throw new Error(`${executable} is not installed; open this file yourself: ${target}`, {
      cause,
    });
  });
  child.unref();
}

/**
 * Opens a URL in the user's browser. Does nothing if there is none, since the URL was already
 * printed.
 */
export async function openBrowser(url: string): Promise<void> {
  await startBrowser(url).catch(() => {
    // The user can open the printed URL.
  });
}
