import type {
  ActionReply,
  ExperimentFile,
  ExperimentReport,
  ExperimentRequest,
  ExperimentRun,
} from "@flotilla/recording";

const FILES: ExperimentFile[] = [
  {
    file: "kubelet-killed.yaml",
    name: "kubelet-killed",
    description: "The kubelet of a worker is killed.",
  },
  { file: "etcd-leader.yaml", name: "etcd-leader", description: "Kills the etcd leader." },
];
const LINES = [
  "     4.367 s  killed etcd-cp3 (pid 23801), the leader",
  "     4.734 s  etcd is led by cp2",
];
const END =
  "PASSED\n                       LIMIT   MEDIAN   RUNS\n  leader elected       2s      231 ms   231 ms, 246 ms";

/** Fake experiments. They print one line per poll, and run until `finish` is called. */
export class FakeExperiments {
  private readonly now: () => number;
  private running: ExperimentRun["running"];
  private text = "";
  private printed = 0;
  private readonly written: ExperimentReport[] = [];

  constructor(now: () => number) {
    this.now = now;
  }

  files = (): ExperimentFile[] => FILES;
  reports = (): ExperimentReport[] => this.written;

  start(request: ExperimentRequest): ActionReply {
    const [name, command] =
      "file" in request
        ? [request.file.replace(".yaml", ""), `examples/chaos/${request.file}`]
        : [/name: (.*)/.exec(request.text)![1]!, "own.yaml"];
    this.running = { experiment: name, since: new Date(this.now()).toISOString() };
    this.text = `${name}: ${FILES.find((file) => file.name === name)?.description}\n`;
    this.printed = 0;
    return { command: `flotilla chaos run ${command}`, message: `started ${name}` };
  }

  poll(): ExperimentRun {
    if (this.running && this.printed < LINES.length) this.text += `${LINES[this.printed++]}\n`;
    const view = {
      style: "p{font-weight:700}",
      html: `<p>${this.running ? "A fault is active." : "The cluster recovered within 231 ms"}</p>`,
    };
    return {
      ...(this.running && { running: this.running }),
      text: this.text,
      ...(this.text && { view }),
    };
  }

  finish(verdict = "passed"): ActionReply {
    const { experiment = "", since: date = "" } = this.running ?? {};
    const page = `${experiment}-${this.written.length}.html`;
    this.written.unshift({ experiment, date, verdict, runs: 1, page });
    this.text += `${END.replace("PASSED", verdict.toUpperCase())}\nReport: /home/me/.flotilla/.reports/${page}\n`;
    this.running = undefined;
    return { command: "Ctrl+C", message: `${experiment} is healing its faults and exiting` };
  }
}
