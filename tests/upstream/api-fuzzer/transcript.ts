// Keeps upstream's answers in a file, so that ours can be compared with them at any time, without upstream's program.
import { createReadStream, createWriteStream } from "node:fs";
import { createInterface } from "node:readline";
import { type Case, stepsOf, urlsOf } from "../../../services/apiserver/src/integration/differential/cases.ts";
import type { ApiResponse } from "../../../services/apiserver/src/integration/differential/compare.ts";
import { CaseRunner } from "../../../services/apiserver/src/integration/differential/dialogue.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";
import { forAll } from "./at-once.ts";
import type { CaseMaker } from "./case-maker.ts";
import { ANSWERS_MAX, mayBeLate, type Server } from "./court.ts";

/** A case with upstream's answers to its requests. */
export interface Heard {
  tried: Case;
  /** The object's name, which is part of many answers. */
  name: string;
  /** For each request all different answers that upstream gave when it was asked several times. */
  answers: ApiResponse[][];
}

/** So many times is upstream asked for a watch whose answer may be late. */
const WATCHES_MAX = 2;

const isRefused = ({ status }: ApiResponse) => status >= 400;
/** The causes of an error come in any order, and some errors without causes name any of several problems. */
const mayVary = ({ status, body }: ApiResponse) =>
  status === 500 || ((body as { details?: { causes?: unknown[] } } | undefined)?.details?.causes?.length ?? 0) > 1;

/**
 * Sends the requests to upstream's server, and writes its answers to the file.
 * @param goesOn whether more requests follow after so many
 */
export async function transcribe(
  upstream: Server,
  resources: ReadonlyMap<string, Resource>,
  maker: CaseMaker,
  goesOn: (asked: number) => boolean,
  file: string,
): Promise<void> {
  // Each case may wait until the file can take more.
  const output = createWriteStream(file).setMaxListeners(0);
  let asked = 0;
  await forAll(
    maker.cases(() => goesOn(asked)),
    async (tried, index) => {
      const name = `x${index}`;
      const heard: Heard = { tried, name, answers: await answersTo(upstream, tried, resources, name) };
      asked += heard.answers.length;
      if (!output.write(`${JSON.stringify(heard)}\n`)) await new Promise<void>((resolve) => output.once("drain", resolve));
    },
  );
  await new Promise<void>((resolve) => output.end(resolve));
  console.log(`${asked} answers are in ${file}`);
}

async function answersTo(server: Server, tried: Case, resources: ReadonlyMap<string, Resource>, name: string): Promise<ApiResponse[][]> {
  const resource = resources.get(`${tried.create.apiVersion}/${tried.create.kind}`)!;
  const dialogue = new CaseRunner(server);
  const answers: ApiResponse[][] = [];
  for (const step of stepsOf(tried, resource, name)) {
    const first = await dialogue.ask(step);
    const different = new Map([[JSON.stringify(first), first]]);
    const times = isRefused(first) && mayVary(first) ? ANSWERS_MAX : mayBeLate(step) ? WATCHES_MAX : 1;
    for (let more = 1; more < times; more++) {
      const next = await dialogue.ask(step);
      different.set(JSON.stringify(next), next);
    }
    answers.push([...different.values()]);
    if (step.method === "POST" && isRefused(first)) break;
  }
  const deletions = tried.dryRun ? [] : urlsOf(tried, resource, name);
  await Promise.all(deletions.map((url) => server.ask({ method: "DELETE", path: `${url}?gracePeriodSeconds=0` })));
  return answers;
}

/** Yields the cases of the file. */
export async function* transcript(file: string): AsyncGenerator<Heard> {
  for await (const line of createInterface({ input: createReadStream(file) })) yield JSON.parse(line) as Heard;
}

/** Answers the requests of one case as upstream did. If a request comes again, the next of its answers follows. */
export class Testimony implements Pick<CaseRunner, "ask"> {
  private readonly answers: readonly ApiResponse[][];
  private at = -1;
  private last: Step | undefined;
  private again = 0;

  constructor(answers: readonly ApiResponse[][]) {
    this.answers = answers;
  }

  ask(step: Step): Promise<ApiResponse> {
    if (step === this.last) this.again++;
    else [this.last, this.again, this.at] = [step, 0, this.at + 1];
    const all = this.answers[this.at]!;
    return Promise.resolve(all[this.again % all.length]!);
  }
}
