import type { DnsTask } from "@flotilla/rpc/control/agent";
import type { FaultDeps, RunningFault } from "../agent.ts";
import { type Diversion, divertAll } from "../link/divert.ts";
import { readQuery, responseFrame } from "./packet.ts";
import { faultyResponder } from "./responder.ts";

/** Intercepts some of a pod's DNS queries and forwards the rest. Only UDP queries are affected. */
export async function startDnsFault(deps: FaultDeps, task: DnsTask): Promise<RunningFault> {
  if (!task.fault || !task.queries || !task.responses) {
    throw new Error("the DNS task is incomplete");
  }
  const responder = faultyResponder(task.fault, deps.random);
  const { random } = task.fault;
  let hits = 0;
  let respond: (frame: Buffer) => void = () => {};

  const queries: Diversion = {
    iface: task.queries,
    receive: (pass) => (frame) => {
      const query = readQuery(frame);
      const message = query && responder(query.message);
      if (!query || !message) return pass(frame);
      hits += 1;
      respond(responseFrame(query, message));
    },
  };

  const responses: Diversion = {
    iface: task.responses,
    receive: (write) => {
      respond = write;
      return () => {};
    },
  };

  const diverted = await divertAll(deps.id, [queries, responses]);
  return {
    effect: () => ({
      hits,
      text: `queries answered with ${random ? "a random address" : "an error"}: ${hits}`,
    }),
    stop: async () => void (await Promise.all(diverted.map((diversion) => diversion.release()))),
  };
}
