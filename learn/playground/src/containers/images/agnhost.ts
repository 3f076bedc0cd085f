// The test image of Kubernetes, which the tutorial "Hello Minikube" uses. Only some of its
// subcommands are simulated.
import { type Process, UsageError } from "@flotilla/shell";
import type { HttpResponse } from "../../network/pod-network.ts";
import type { ContainerApi, ContainerProgram, Image } from "../image.ts";
import { untilStopped } from "./servers.ts";

type Subcommand = (process: Process, api: ContainerApi) => Promise<number>;

/**
 * Returns the value of a subcommand's only simulated flag.
 * @throws UsageError if there are others
 */
function parsePortFlag({ args }: Process, flag: string, fallback: number): number {
  const text = args.slice(1).join("=");
  const port = text === "" ? String(fallback) : new RegExp(`^--${flag}=(\\d+)$`).exec(text)?.[1];
  if (port === undefined) {
    throw new UsageError(`the playground only simulates: agnhost ${args[0]} [--${flag}=PORT]`);
  }
  return Number(port);
}

/** Writes a line in klog's format. */
function log({ system, errors, pid }: Process, text: string): void {
  const time = new Date(system.clock.now()).toISOString();
  errors.write(
    `I${time.slice(5, 7)}${time.slice(8, 10)} ${time.slice(11, 23)}000 ${String(pid).padStart(7)} log.go:245] ${text}\n`,
  );
}

const plainText = (body: string): HttpResponse => ({
  status: 200,
  headers: { "content-type": "text/plain; charset=utf-8" },
  body,
});

const netexec: Subcommand = (process, api) => {
  const { clock, hostname } = process.system;
  const port = parsePortFlag(process, "http-port", 8080);
  const startedMs = clock.monotonic();
  api.listen(process, port, {
    http({ path: target }, client) {
      const [path, query] = target.split("?");
      const message = new URLSearchParams(query).get("msg") ?? "";
      log(process, `GET ${target}`);
      if (path === "/hostname") return plainText(hostname);
      if (path === "/echo") return plainText(message);
      if (path === "/clientip") return plainText(`${client}:${EPHEMERAL_PORT}`);
      if (path === "/healthz") return plainText("");
      const now = new Date(clock.now()).toISOString().slice(0, -1).replace("T", " ");
      return plainText(
        `NOW: ${now} +0000 UTC m=+${((clock.monotonic() - startedMs) / 1000).toFixed(9)}`,
      );
    },
  });
  log(process, `Started HTTP server on port ${port}`);
  return untilStopped(process);
};

/** The source port that is reported for clients, since simulated connections have none. */
const EPHEMERAL_PORT = 32_768;

const serveHostname: Subcommand = (process, api) => {
  const port = parsePortFlag(process, "port", 9376);
  api.listen(process, port, {
    http(_request, client) {
      log(process, `HTTP request from ${client}:${EPHEMERAL_PORT}`);
      return plainText(process.system.hostname);
    },
  });
  log(process, `Serving on port ${port}.`);
  return untilStopped(process);
};

const pause: Subcommand = (process) => {
  process.output.write("Paused\n");
  return untilStopped(process);
};

const SUBCOMMANDS = new Map([
  ["netexec", netexec],
  ["serve-hostname", serveHostname],
  ["pause", pause],
]);

const agnhost: ContainerProgram = {
  names: ["agnhost", "/agnhost"],
  run(process, api) {
    const subcommand = SUBCOMMANDS.get(process.args[0] ?? "");
    if (!subcommand) {
      throw new UsageError(
        `the playground only simulates these subcommands: ${[...SUBCOMMANDS.keys()].join(", ")}`,
      );
    }
    return subcommand(process, api);
  },
};

export const AGNHOST: Image = {
  names: ["registry.k8s.io/e2e-test-images/agnhost", "k8s.gcr.io/e2e-test-images/agnhost"],
  tags: /^2\.\d+(\.\d+)?$/,
  sizeMb: 52,
  command: ["/agnhost"],
  args: ["pause"],
  programs: [agnhost],
};
