import { createInterface } from "node:readline";
import { runMain } from "@flotilla/process";
import type { AgentReport, AgentTask } from "@flotilla/rpc/control/agent";
import { createAgent } from "./app.ts";

await runMain(
  "flotilla-fault-agent",
  "Injects the faults read from standard input (one flotilla.control.v1.AgentTask as JSON per line) until it is closed.",
  {},
  async (_flags, deps) => {
    const print = (report: AgentReport) => process.stdout.write(`${JSON.stringify(report)}\n`);
    const agent = createAgent({ ...deps, print });
    createInterface(process.stdin).on("line", (line) =>
      agent.handle(JSON.parse(line) as AgentTask),
    );
    // flotillad holds the pipe's other end. If it exits, all faults must be healed.
    process.stdin.once("close", () => void agent.stop().finally(() => process.exit(0)));
    process.stdout.write("\n"); // signals readiness
    return agent;
  },
);
