// A database with one set, and the processes of its clients, in virtual time.
import { Pods } from "@flotilla/api";
import type { Clock } from "@flotilla/base";
import type { FakeApiClient } from "@flotilla/client/fake/index.ts";
import type { ProcessOutput } from "../workloads/client.ts";
import type { ClientWorkloadHost } from "../workloads/client-pods.ts";

/**
 * The outcome of an operation. With "hang", "crash" and "misnumber", it takes effect, but the
 * client doesn't acknowledge it.
 */
export type Behavior = "work" | "refuse" | "lose" | "hang" | "crash" | "misnumber";

export class SimulatedDatabase {
  behavior: (f: string) => Behavior = () => "work";
  private readonly elements: number[] = [];
  private readonly clock: Clock;
  private readonly api: FakeApiClient;

  constructor(clock: Clock, api: FakeApiClient) {
    this.clock = clock;
    this.api = api;
  }

  /** Does what a kubelet does for a client's pod. */
  async startPod(name: string): Promise<void> {
    if (!this.api.all(Pods).some(({ metadata }) => metadata.name === name)) return;
    const status = {
      containerStatuses: [{ name: "client", containerID: "process://1", state: { running: {} } }],
    };
    await this.api.patch(
      Pods,
      name,
      { type: "merge", body: { status } },
      { namespace: "default", subresource: "status" },
    );
  }

  clear(): void {
    this.elements.length = 0;
  }

  host(): ClientWorkloadHost {
    return {
      install: { node: "/bin/node", dist: "/dist", path: "/bin" },
      readFile: (path) => Buffer.from(path),
      spawnOnNode: async (_node, _command, output) => ({
        write: (line) => void this.clock.setTimeout(() => this.perform(line, output), 1),
        close: () => {},
      }),
    };
  }

  private perform(line: string, output: ProcessOutput): void {
    const { index, f, value } = JSON.parse(line);
    const behavior = this.behavior(f);
    if (f === "add" && behavior !== "refuse" && behavior !== "lose") this.elements.push(value);
    if (behavior === "crash") output.closed("exit code 137");
    if (behavior === "crash" || behavior === "hang") return;
    const outcome =
      behavior === "refuse"
        ? { type: "fail", error: "read-only" }
        : { type: "ok", value: this.elements };
    const completion = JSON.stringify({
      ...outcome,
      index: behavior === "misnumber" ? index + 1 : index,
    });
    // Real output has other lines, and arrives in arbitrary pieces.
    output.stdout(`{"type":"info","msg":"connected"}\nnot JSON\n${completion.slice(0, 10)}`);
    output.stdout(`${completion.slice(10)}\n`);
  }
}
