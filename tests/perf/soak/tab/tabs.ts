import { launchBrowser } from "@flotilla/testing/browser.ts";
import { launchFirefox } from "@flotilla/testing/firefox.ts";
import type { CDPSession } from "playwright-core";

/** A browser with one tab. */
export interface MeasuredTab {
  open(url: string): Promise<void>;
  /** Returns the value of an expression in the page as text. */
  evaluate(expression: string): Promise<string>;
  /** Returns the memory in use after a garbage collection, in bytes by owner. */
  memory(): Promise<Record<string, number>>;
  close(): Promise<void>;
}

interface HeapUsage {
  /** JavaScript's objects. */
  usedSize: number;
  /** Elements of the page. */
  embedderHeapUsedSize: number;
  /** Typed arrays. */
  backingStorageSize: number;
}

type Send = (method: "HeapProfiler.collectGarbage" | "Runtime.getHeapUsage") => Promise<unknown>;

export async function openChromium(): Promise<MeasuredTab> {
  const browser = await launchBrowser();
  // At a higher speed, animations would use more CPU than the cluster.
  const page = await browser.newPage({
    viewport: { width: 1280, height: 900 },
    serviceWorkers: "block",
    reducedMotion: "reduce",
  });
  const session = await page.context().newCDPSession(page);
  const worker = await attachToWorker(session);

  const usage = async (send: Send) => {
    await send("HeapProfiler.collectGarbage");
    const { usedSize, embedderHeapUsedSize, backingStorageSize } = (await send(
      "Runtime.getHeapUsage",
    )) as HeapUsage;
    return usedSize + embedderHeapUsedSize + backingStorageSize;
  };

  return {
    open: async (url) => void (await page.goto(url)),
    evaluate: async (expression) => String(await page.evaluate(expression)),
    memory: async () => ({
      page: await usage((method) => session.send(method)),
      cluster: await usage(worker),
    }),
    close: () => browser.close(),
  };
}

/**
 * Returns a function that sends a command of Chromium's protocol to the page's newest worker.
 * Playwright has none for workers.
 */
async function attachToWorker(session: CDPSession): Promise<Send> {
  const waiting = new Map<number, (result: unknown) => void>();
  let worker = "";
  let id = 0;

  session.on("Target.attachedToTarget", ({ sessionId }) => {
    worker = sessionId;
  });
  session.on("Target.receivedMessageFromTarget", ({ message }) => {
    const response = JSON.parse(message) as { id?: number; result?: unknown };
    waiting.get(response.id ?? 0)?.(response.result);
    waiting.delete(response.id ?? 0);
  });
  await session.send("Target.setAutoAttach", {
    autoAttach: true,
    waitForDebuggerOnStart: false,
    flatten: false,
  });

  return (method) =>
    new Promise((resolve) => {
      waiting.set(++id, resolve);
      void session.send("Target.sendMessageToTarget", {
        sessionId: worker,
        message: JSON.stringify({ id, method }),
      });
    });
}

/** Firefox attributes memory to its owner, as in about:memory. */
export async function openFirefox(): Promise<MeasuredTab> {
  const tab = await launchFirefox({ system: true });
  return {
    open: tab.open,
    evaluate: tab.evaluate,
    memory: async () => JSON.parse(await tab.evaluateInBrowser(MEMORY_OF_TAB)),
    close: tab.close,
  };
}

/**
 * Runs in Firefox itself. Lets all processes collect their garbage, as the button on about:memory
 * does, and adds up what is still in use. The size of a process would say little, since Firefox
 * keeps much of the memory that has been released, and the gaps in it.
 */
const MEMORY_OF_TAB = `(async () => {
  for (const request of ["child-gc-request", "child-cc-request", "child-mmu-request"]) Services.obs.notifyObservers(null, request);
  await new Promise((resolve) => setTimeout(resolve, 3000));
  const memory = { page: 0, cluster: 0 };
  const add = (process, path, _kind, _units, amount) => {
    if (!process.startsWith("web")) return;
    if (path.startsWith("explicit/window-objects/")) memory.page += amount;
    if (path.startsWith("explicit/workers/")) memory.cluster += amount;
  };
  const reports = Cc["@mozilla.org/memory-reporter-manager;1"].getService(Ci.nsIMemoryReporterManager);
  await new Promise((resolve) => reports.getReports(add, null, resolve, null, false));
  return JSON.stringify(memory);
})()`;
