// Measures the cost of a request through the ingress proxy. CPU time is largely independent of
// other load on the host.
import { spawn } from "node:child_process";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { fileURLToPath } from "node:url";
import { freePort, until } from "@flotilla/testing";
import { ok, run } from "../../support/run.ts";
import { median, round } from "./measure.ts";
import { processUsage, total } from "./usage.ts";

const CONNECTIONS = 50;
const SECONDS = 3;
/**
 * Requires wrk, which Debian provides.
 * @throws Error if it is missing or a request fails
 */
export default async function bench(args: string[] = []): Promise<Record<string, unknown>> {
  if ((await run("which", ["wrk"])).code !== 0) {
    throw new Error("wrk is not installed: apt-get install wrk");
  }
  const runs = Number(args[0] ?? 3);

  const backend = createServer((_request, response) => response.end("hello"));
  await new Promise<void>((resolve) => backend.listen(0, "127.0.0.1", resolve));

  const port = await freePort();
  const child = fileURLToPath(new URL("./ingress-child.ts", import.meta.url));
  const address = `127.0.0.1:${(backend.address() as AddressInfo).port}`;
  const proxy = spawn(process.execPath, [child, String(port), address], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  const usedSeconds = () => total(processUsage(child), "cpuSeconds");

  try {
    const url = `http://127.0.0.1:${port}/`;
    await until(async () => (await fetch(url)).ok);

    const rates: number[] = [];
    const costsUs: number[] = [];
    for (let i = 0; i < runs; i++) {
      const beforeSeconds = usedSeconds();
      const text = await ok("wrk", ["-t1", `-c${CONNECTIONS}`, `-d${SECONDS}s`, url]);
      if (/Non-2xx|connect [1-9]|timeout [1-9]/.test(text)) {
        throw new Error(`requests failed:\n${text}`);
      }
      rates.push(Number(/Requests\/sec:\s+([\d.]+)/.exec(text)![1]));
      const requests = Number(/(\d+) requests in/.exec(text)![1]);
      costsUs.push(((usedSeconds() - beforeSeconds) / requests) * 1e6);
    }

    return {
      runs,
      clients: CONNECTIONS,
      requestsRps: round(median(rates), 0),
      cpuPerRequestUs: round(median(costsUs), 0),
    };
  } finally {
    proxy.kill("SIGTERM");
    backend.close();
    backend.closeAllConnections();
  }
}
