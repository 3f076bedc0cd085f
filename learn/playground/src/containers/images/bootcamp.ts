// The Node.js application of the tutorial "Kubernetes Basics".
import { UsageError } from "@flotilla/shell";
import type { ContainerProgram, Image } from "../image.ts";
import { bootcampSource, PORT } from "./bootcamp-source.ts";

const node = (version: number): ContainerProgram => ({
  names: ["node"],
  run(process, api) {
    if (process.path(process.args[0] ?? "") !== "/server.js") {
      throw new UsageError("this simulated Node.js can only run /server.js");
    }
    const { clock, hostname } = process.system;
    const startedMs = clock.now();
    const formatTime = (ms: number) => new Date(ms).toISOString();
    let count = 0;
    api.listen(process, PORT, {
      http() {
        const nowMs = clock.now();
        const uptimeSeconds = Math.round(nowMs - startedMs) / 1000;
        process.output.write(
          `Running On: ${hostname} | Total Requests: ${++count} | App Uptime: ${uptimeSeconds} seconds | Log Time: ${formatTime(nowMs)}\n`,
        );
        const body = `Hello Kubernetes bootcamp! | Running on: ${hostname} | v=${version}\n`;
        return { status: 200, headers: { "content-type": "text/plain" }, body };
      },
    });
    process.output.write(
      `Kubernetes Bootcamp App Started At: ${formatTime(startedMs)} | Running On:  ${hostname} \n\n`,
    );
    // As in the real image, PID 1 doesn't handle SIGTERM, so a deleted pod is Terminating for its
    // whole grace period.
    return process.unlessKilled(new Promise<never>(() => {}));
  },
});

const bootcamp = (version: number, names: readonly string[]): Image => ({
  names,
  tags: new RegExp(`^v${version}$`),
  sizeMb: 84,
  args: ["/bin/sh", "-c", "node server.js"],
  variables: { NPM_CONFIG_LOGLEVEL: "info", NODE_VERSION: "6.3.1" },
  files: { "/server.js": bootcampSource(version) },
  programs: [node(version)],
});

export const BOOTCAMP: readonly Image[] = [
  bootcamp(1, ["gcr.io/google-samples/kubernetes-bootcamp", "jocatalin/kubernetes-bootcamp"]),
  bootcamp(2, ["jocatalin/kubernetes-bootcamp"]),
];
