import type { DnsTask } from "@flotilla/rpc/control/agent";
import type { FaultPorts, RunningFault } from "../agent.ts";
import { openDetours, type Way } from "../link/detour.ts";
import { wrongAnswers } from "./answer.ts";
import { answerFrame, readQuestion } from "./packet.ts";

/** Answers some of a pod's DNS questions itself, and lets the others pass. Only questions by UDP come here. */
export async function startDnsFault(ports: FaultPorts, task: DnsTask): Promise<RunningFault> {
  const answer = wrongAnswers(task.fault!, ports.random);
  const { random } = task.fault!;
  let struck = 0;
  let respond: (frame: Buffer) => void = () => {};
  const questions: Way = {
    card: task.questions!,
    receive: (pass) => (frame) => {
      const question = readQuestion(frame);
      const message = question && answer(question.message);
      if (!question || !message) return pass(frame);
      struck += 1;
      respond(answerFrame(question, message));
    },
  };
  const answers: Way = {
    card: task.answers!,
    receive: (write) => {
      respond = write;
      return () => {};
    },
  };
  const detours = await openDetours(ports.id, [questions, answers], ports.workDir);
  return {
    effect: () => ({ struck, text: `queries answered with ${random ? "a random address" : "an error"}: ${struck}` }),
    stop: async () => void (await Promise.all(detours.map((detour) => detour.release()))),
  };
}
