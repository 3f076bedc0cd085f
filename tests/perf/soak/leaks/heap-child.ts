// Prints how much memory the objects of other Node processes need, after a garbage collection. The
// processes must be in the same network namespace as this one, since it talks to their inspectors,
// which listen on 127.0.0.1.
//   node heap-child.ts [--collections] PID…
// With --collections it also lists their large Maps, Sets and arrays, which can block a process for
// over ten seconds.
import { type Collection, type HeapStats, listCollections } from "./collections.ts";

const INSPECTOR = "http://127.0.0.1:9229";
const TIMEOUT_MS = 60_000;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Node opens its inspector on SIGUSR1. */
async function open(pid: number): Promise<string> {
  process.kill(pid, "SIGUSR1");
  const endMs = performance.now() + TIMEOUT_MS;
  for (;;) {
    try {
      const [target] = (await (await fetch(`${INSPECTOR}/json/list`)).json()) as {
        webSocketDebuggerUrl: string;
      }[];
      return target!.webSocketDebuggerUrl;
    } catch (error) {
      if (performance.now() > endMs) {
        throw new Error(`the inspector of ${pid} doesn't respond`, { cause: error });
      }
      await pause(50);
    }
  }
}

/** Waits until the inspector has closed, since the next process needs its port. */
async function closed(): Promise<void> {
  for (;;) {
    try {
      await fetch(`${INSPECTOR}/json/version`);
      await pause(20);
    } catch {
      return;
    }
  }
}

async function inspectHeap(pid: number, withCollections: boolean): Promise<HeapStats> {
  const socket = new WebSocket(await open(pid));
  await new Promise((resolve, reject) => {
    socket.onopen = resolve;
    socket.onerror = () => reject(new Error("the inspector refuses connections"));
  });

  const waiting = new Map<number, (message: any) => void>();
  socket.onmessage = ({ data }) => {
    const message = JSON.parse(String(data));
    waiting.get(message.id)?.(message);
    waiting.delete(message.id);
  };
  let last = 0;
  const call = async (method: string, params: object = {}): Promise<any> => {
    last += 1;
    const response = new Promise<any>((resolve) => waiting.set(last, resolve));
    socket.send(JSON.stringify({ id: last, method, params }));
    const { result, error } = await response;
    if (error) throw new Error(`${method}: ${error.message}`);
    return result;
  };

  const all = async (prototype: string): Promise<Collection[]> => {
    const objectGroup = "leaks";
    const { result } = await call("Runtime.evaluate", {
      expression: `${prototype}.prototype`,
      objectGroup,
    });
    const { objects } = await call("Runtime.queryObjects", {
      prototypeObjectId: result.objectId,
      objectGroup,
    });
    const found = await call("Runtime.callFunctionOn", {
      objectId: objects.objectId,
      functionDeclaration: String(listCollections),
      returnByValue: true,
    });
    await call("Runtime.releaseObjectGroup", { objectGroup });
    return found.result.value ?? [];
  };

  const collections = withCollections
    ? [...(await all("Map")), ...(await all("Set")), ...(await all("Array"))]
    : [];
  // The first collection runs finalizers, which make more garbage.
  for (let i = 0; i < 2; i++) await call("HeapProfiler.collectGarbage");
  const { result } = await call("Runtime.evaluate", {
    expression: "process.memoryUsage()",
    returnByValue: true,
  });

  await call("Runtime.evaluate", { expression: "void setTimeout(() => process._debugEnd(), 20)" });
  socket.close();
  await closed();

  return {
    pid,
    heapBytes: result.value.heapUsed,
    bufferBytes: result.value.arrayBuffers,
    collections,
  };
}

const pids = process.argv
  .slice(2)
  .map(Number)
  .filter((pid) => !Number.isNaN(pid));
for (const pid of pids) {
  try {
    console.log(JSON.stringify(await inspectHeap(pid, process.argv.includes("--collections"))));
  } catch (error) {
    // The process may have exited.
    console.error(`${pid}: ${(error as Error).message}`);
  }
}
process.exit(0);
