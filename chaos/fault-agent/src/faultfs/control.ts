// The control socket of faultfs. Each connection is one fault: the node agent sends an IoRule as a
// line of JSON, and gets a line with the number of hits once the rule is in effect, and whenever
// that number changes. The fault is healed when the connection closes.
import { createServer, type Server, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { type Clock, type Logger, sleep } from "@flotilla/base";
import type { IoRule } from "@flotilla/rpc/control";
import { CACHE_MS } from "./passthrough.ts";
import { Rule } from "./rules.ts";

const REPORT_MS = 50;
/** How long to wait for the kernel's caches to expire. It rounds its timeouts up to timer ticks. */
const CACHE_EXPIRY_MS = CACHE_MS + 20;

/** Returns a server that keeps the rules of its connections in `rules`. */
export function createControlServer(
  rules: Set<Rule>,
  { clock, log }: { clock: Clock; log: Logger },
): Server {
  async function apply(line: string, socket: Socket): Promise<void> {
    const rule = new Rule(JSON.parse(line) as IoRule);
    rules.add(rule);
    const heal = () => {
      rules.delete(rule);
      rule.heal();
    };
    socket.once("end", heal).once("close", heal);
    await sleep(clock, CACHE_EXPIRY_MS, rule.healed);
    for (
      let reported: number | undefined;
      !rule.healed.aborted;
      await sleep(clock, REPORT_MS, rule.healed)
    ) {
      if (rule.hits !== reported) socket.write(`${rule.hits}\n`);
      reported = rule.hits;
    }
  }

  return createServer((socket) => {
    const fail = (error: unknown) => {
      log.warn("closing a control connection", { error });
      socket.destroy();
    };
    socket.on("error", fail);
    createInterface(socket)
      .on("error", fail)
      .once("line", (line) => apply(line, socket).catch(fail));
  });
}
