// The DockerCoins sample application: worker gets random bytes from rng and their hash from hasher,
// and counts in Redis. webui shows the counts.
import { createHash } from "node:crypto";
import { NetworkError } from "../../network/pod-network.ts";
import type { ContainerProgram, Image } from "../image.ts";
import { type Sample, speedPage } from "./dockercoins-page.ts";
import { REDIS } from "./redis.ts";
import { accessTime, untilStopped } from "./servers.ts";

/** The duration of simulated work, which gives the user something to observe. */
const WORK_MS = 100;
const PAUSE_MS = 50;
const REPORT_MS = 1000;
const RETRY_MS = 1000;
const BYTES = 32;
const MAX_BYTES = 65_536;
/**
 * The worker's pause in v0.2. The Play with Kubernetes workshop slows it down like this, so that
 * the rollout shows in the graph.
 */
const SLOW_PAUSE_MS = 1000;
const MAX_SAMPLES = 65;

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

const rng: ContainerProgram = {
  names: ["rng"],
  run(process, api) {
    const { random, hostname, clock } = process.system;
    // It works on one request at a time.
    let busyUntilMs = 0;
    api.listen(process, 80, {
      async http({ method, path }, client) {
        const size = Math.min(MAX_BYTES, Number(/^\/(\d+)$/.exec(path)?.[1] ?? 0));
        process.errors.write(
          `${client} - - [${accessTime(clock.now())}] "${method} ${path} HTTP/1.1" 200 -\n`,
        );
        if (size === 0) return { status: 200, body: `RNG running on ${hostname}\n` };

        busyUntilMs = Math.max(busyUntilMs, clock.monotonic()) + WORK_MS;
        const waitMs = busyUntilMs - clock.monotonic();
        await new Promise<void>((resolve) => void clock.setTimeout(resolve, waitMs));
        return {
          status: 200,
          body: hex(Uint8Array.from({ length: size }, () => random.next() * 256)),
        };
      },
    });
    process.output.write("rng listens on port 80\n");
    return untilStopped(process);
  },
};

const hasher: ContainerProgram = {
  names: ["hasher"],
  run(process, api) {
    const { hostname, clock } = process.system;
    api.listen(process, 80, {
      async http({ method, body }) {
        if (method !== "POST") return { status: 200, body: `HASHER running on ${hostname}\n` };
        await new Promise<void>((resolve) => void clock.setTimeout(resolve, WORK_MS));
        return { status: 200, body: createHash("sha256").update(body).digest("hex") };
      },
    });
    process.output.write("hasher listens on port 80\n");
    return untilStopped(process);
  },
};

const worker = (pauseMs: number): ContainerProgram => ({
  names: ["worker"],
  async run(process, api) {
    let units = 0;
    let reportedMs = process.system.clock.monotonic();
    const stopped = { now: false };
    void untilStopped(process).then(
      () => (stopped.now = true),
      () => {},
    );

    while (!stopped.now) {
      try {
        const bytes = (await api.http("rng", 80, { path: `/${BYTES}` })).body;
        const hash = (await api.http("hasher", 80, { method: "POST", path: "/", body: bytes }))
          .body;
        if (hash.startsWith("0")) {
          await api.command("redis", 6379, ["HSET", "wallet", hash, bytes]);
          process.output.write(`coin found: ${hash.slice(0, 8)}…\n`);
        }
        units++;
        await process.sleep(pauseMs);
        if (process.system.clock.monotonic() - reportedMs < REPORT_MS) continue;

        await api.command("redis", 6379, ["INCRBY", "hashes", String(units)]);
        process.output.write(`${units} units of work done, updating hash counter\n`);
        units = 0;
        reportedMs = process.system.clock.monotonic();
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error;
        process.errors.write(`in work loop: ${error.message}\n`);
        await process.sleep(RETRY_MS);
      }
    }
    return 0;
  },
});

const webui: ContainerProgram = {
  names: ["webui"],
  run(process, api) {
    const count = async (...argv: string[]) =>
      Number(/\d+/.exec(await api.command("redis", 6379, argv))?.[0] ?? 0);
    const { clock } = process.system;

    const sample = async (): Promise<Sample> => ({
      coins: await count("HLEN", "wallet"),
      hashes: await count("GET", "hashes"),
      now: clock.now() / 1000,
    });

    // Samples are taken when the page is loaded, which it does every second.
    let samples: readonly Sample[] = [];

    api.listen(process, 80, {
      async http({ path }) {
        if (path === "/json") return { status: 200, body: JSON.stringify(await sample()) };
        let problem = "";
        try {
          const latest = await sample();
          samples = [...samples.filter(({ hashes }) => hashes <= latest.hashes), latest].slice(
            -MAX_SAMPLES,
          );
        } catch (error) {
          if (!(error instanceof NetworkError)) throw error;
          problem = `Can't reach redis: ${error.message}`;
        }

        return {
          status: 200,
          headers: { "content-type": "text/html", refresh: "1" },
          body: speedPage(samples, problem),
        };
      },
    });

    process.output.write("webui listens on port 80\n");
    return untilStopped(process);
  },
};

const serviceImage = (
  name: string,
  program: ContainerProgram,
  tags = /^(latest|v0\.[12])$/,
): Image => ({
  names: [`dockercoins/${name}`],
  tags,
  sizeMb: 25,
  args: [name],
  programs: [program],
});

export const DOCKERCOINS: readonly Image[] = [
  serviceImage("rng", rng),
  serviceImage("hasher", hasher),
  serviceImage("worker", worker(PAUSE_MS), /^(latest|v0\.1)$/),
  serviceImage("worker", worker(SLOW_PAUSE_MS), /^v0\.2$/),
  serviceImage("webui", webui),
  { ...REDIS, names: ["dockercoins/redis"], tags: /^(latest|v0\.1)$/ },
];
