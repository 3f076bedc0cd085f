import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Returns the path of Firefox, if it is installed. */
export const findFirefox = (): string | undefined =>
  ["/usr/bin/firefox-esr", "/usr/bin/firefox"].find((path) => existsSync(path));

const BINARY = findFirefox();
/** Why tests with Firefox are skipped, or false. */
export const noFirefox = BINARY ? false : "needs firefox";

const buildTextExpression = (expression: string) =>
  `Promise.resolve(${expression}).then((value) => String(value ?? ""))`;

/** A tab of Firefox. */
export interface FirefoxTab {
  open(url: string): Promise<void>;
  /** Opens a further tab of the same browser, which closes with it. */
  another(): Promise<FirefoxTab>;
  /** Runs a script in all pages that are opened from now on, before their own scripts. */
  prepare(script: string): Promise<void>;
  /**
   * Returns the value of an expression in the page, or what its promise resolves to, as text.
   * Undefined becomes "".
   */
  evaluate(expression: string): Promise<string>;
  /**
   * Works like `evaluate`, but in the browser's privileged chrome context. Requires the option
   * `system`.
   */
  evaluateInBrowser(expression: string): Promise<string>;
  /** Returns a PNG in Base64. */
  screenshot(): Promise<string>;
  close(): Promise<void>;
}

/**
 * Launches the host's Firefox in headless mode. Playwright only drives its own Firefox build, so
 * this uses WebDriver BiDi, which every Firefox supports.
 */
export async function launchFirefox({ system = false } = {}): Promise<FirefoxTab> {
  const profile = mkdtempSync(join(tmpdir(), "flotilla-firefox-"));
  const child = spawn(
    BINARY!,
    [
      "--headless",
      "--remote-debugging-port",
      "0",
      "--profile",
      profile,
      "--no-remote",
      ...(system ? ["--remote-allow-system-access"] : []),
    ],
    {
      stdio: ["ignore", "ignore", "pipe"],
    },
  );
  const exited = new Promise<void>((resolve) => child.once("exit", () => resolve()));

  const address = await new Promise<string>((resolve, reject) => {
    let text = "";
    child.stderr.on("data", (data) => {
      text += data;
      const found = /WebDriver BiDi listening on (ws:\S+)/.exec(text);
      if (found) resolve(found[1]!);
    });
    child.once("exit", () => reject(new Error(`Firefox ended: ${text}`)));
  });
  const socket = new WebSocket(`${address}/session`);
  await new Promise((resolve, reject) => {
    socket.onopen = resolve;
    socket.onerror = reject;
  });

  const waiting = new Map<number, (reply: { result?: any; message?: string }) => void>();
  socket.onmessage = ({ data }) => {
    const reply = JSON.parse(data);
    waiting.get(reply.id)?.(reply);
    waiting.delete(reply.id);
  };
  let id = 0;
  const call = async (method: string, params: object) => {
    const reply = await new Promise<{ result?: any; message?: string }>((resolve) => {
      waiting.set(++id, resolve);
      socket.send(JSON.stringify({ id, method, params }));
    });
    if (!reply.result) throw new Error(`${method}: ${reply.message}`);
    return reply.result;
  };

  await call("session.new", { capabilities: {} });

  const evaluateIn = async (where: string, expression: string) => {
    const options = { target: { context: where }, awaitPromise: true };
    const { result, exceptionDetails } = await call("script.evaluate", {
      expression: buildTextExpression(expression),
      ...options,
    });
    if (exceptionDetails) throw new Error(exceptionDetails.text);
    return result.value;
  };

  const createTab = (context: string): FirefoxTab => ({
    open: (url) => call("browsingContext.navigate", { context, url, wait: "complete" }),
    another: async () => createTab((await call("browsingContext.create", { type: "tab" })).context),
    prepare: (script) =>
      call("script.addPreloadScript", { functionDeclaration: `() => { ${script} }` }),
    evaluate: (expression) => evaluateIn(context, expression),
    async evaluateInBrowser(expression) {
      const { contexts } = await call("browsingContext.getTree", { "moz:scope": "chrome" });
      return evaluateIn(contexts[0].context, expression);
    },
    screenshot: async () => (await call("browsingContext.captureScreenshot", { context })).data,
    async close() {
      child.kill();
      await exited;
      rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  });

  return createTab((await call("browsingContext.getTree", {})).contexts[0].context);
}
