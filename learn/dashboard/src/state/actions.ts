import type {
  ActionReply,
  ActionRequest,
  ExperimentRequest,
  FaultRequest,
  Key,
} from "@flotilla/recording";
import { type Signal, signal } from "@preact/signals";
import type { Requests } from "./requests.ts";

/** The result of the last action. */
export type ActionResult = { ok: true; reply: ActionReply } | { ok: false; message: string };
/** The user's actions on the cluster. */
export interface Actions {
  answer: Signal<ActionResult | undefined>;
  act(request: ActionRequest): Promise<void>;
  inject(request: FaultRequest): Promise<void>;
  heal(fault?: Key<"fault">): Promise<void>;
  startExperiment(request: ExperimentRequest): Promise<void>;
  stopExperiment(): Promise<void>;
}

export function createActions(requests: Requests): Actions {
  const answer = signal<ActionResult | undefined>();
  const showResult = async (reply: Promise<ActionReply>) => {
    try {
      answer.value = { ok: true, reply: await reply };
    } catch (error) {
      answer.value = { ok: false, message: error instanceof Error ? error.message : String(error) };
    }
  };
  return {
    answer,
    act: (request) => showResult(requests.act(request)),
    inject: (request) => showResult(requests.inject(request)),
    heal: (fault) => showResult(requests.heal(fault)),
    startExperiment: (request) => showResult(requests.startExperiment(request)),
    stopExperiment: () => showResult(requests.stopExperiment()),
  };
}
