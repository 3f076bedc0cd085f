// Records upstream's responses in a file, so that ours can be compared with them without upstream's
// binary.
import { createReadStream, createWriteStream } from "node:fs";
import { createInterface } from "node:readline";
import {
  buildSteps,
  type Case,
  getUrls,
} from "../../../services/apiserver/src/integration/differential/cases.ts";
import type { ApiResponse } from "../../../services/apiserver/src/integration/differential/compare.ts";
import { CaseRunner } from "../../../services/apiserver/src/integration/differential/dialogue.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import type { Step } from "../../../services/apiserver/src/integration/differential/sequences.ts";
import type { CaseGenerator } from "./case-generator.ts";
import { MAX_ATTEMPTS, mayBeLate, type Server } from "./comparator.ts";
import { forAll } from "./concurrent.ts";

/** A case with upstream's responses. */
export interface TranscriptEntry {
  tried: Case;
  /** The object's name, which appears in many responses. */
  name: string;
  /** For each request, the distinct responses that upstream returned across retries. */
  answers: ApiResponse[][];
}

/** The number of attempts for a watch that may lag. */
const MAX_WATCHES = 2;

const isRejected = ({ status }: ApiResponse) => status >= 400;
/**
 * The causes of an error come in any order, and some errors without causes name any of several
 * problems.
 */
const mayVary = ({ status, body }: ApiResponse) =>
  status === 500 ||
  ((body as { details?: { causes?: unknown[] } } | undefined)?.details?.causes?.length ?? 0) > 1;

/**
 * Sends the requests to upstream's server and writes its responses to the file.
 * @param shouldContinue whether to continue after this many requests
 */
export async function transcribe(
  upstream: Server,
  resources: ReadonlyMap<string, Resource>,
  generator: CaseGenerator,
  shouldContinue: (sent: number) => boolean,
  file: string,
): Promise<void> {
  // Each case may wait until the file can take more.
  const output = createWriteStream(file).setMaxListeners(0);
  let sent = 0;
  await forAll(
    generator.cases(() => shouldContinue(sent)),
    async (tried, index) => {
      const name = `x${index}`;
      const entry: TranscriptEntry = {
        tried,
        name,
        answers: await responsesTo(upstream, tried, resources, name),
      };
      sent += entry.answers.length;
      if (!output.write(`${JSON.stringify(entry)}\n`)) {
        await new Promise<void>((resolve) => output.once("drain", resolve));
      }
    },
  );
  await new Promise<void>((resolve) => output.end(resolve));
  console.log(`${sent} responses are in ${file}`);
}

async function responsesTo(
  server: Server,
  tried: Case,
  resources: ReadonlyMap<string, Resource>,
  name: string,
): Promise<ApiResponse[][]> {
  const resource = resources.get(`${tried.create.apiVersion}/${tried.create.kind}`)!;
  const runner = new CaseRunner(server);
  const answers: ApiResponse[][] = [];
  for (const step of buildSteps(tried, resource, name)) {
    const first = await runner.send(step);
    const different = new Map([[JSON.stringify(first), first]]);
    const times =
      isRejected(first) && mayVary(first) ? MAX_ATTEMPTS : mayBeLate(step) ? MAX_WATCHES : 1;
    for (let more = 1; more < times; more++) {
      const next = await runner.send(step);
      different.set(JSON.stringify(next), next);
    }
    answers.push([...different.values()]);
    if (step.method === "POST" && isRejected(first)) break;
  }
  const deletions = tried.dryRun ? [] : getUrls(tried, resource, name);
  await Promise.all(
    deletions.map((url) => server.send({ method: "DELETE", path: `${url}?gracePeriodSeconds=0` })),
  );
  return answers;
}

/** Yields the cases of the file. */
export async function* transcript(file: string): AsyncGenerator<TranscriptEntry> {
  for await (const line of createInterface({ input: createReadStream(file) })) {
    yield JSON.parse(line) as TranscriptEntry;
  }
}

/** Replays upstream's responses for one case. A repeated request gets the next recorded variant. */
export class RecordedResponses implements Pick<CaseRunner, "send"> {
  private readonly answers: readonly ApiResponse[][];
  private at = -1;
  private last: Step | undefined;
  private retry = 0;

  constructor(answers: readonly ApiResponse[][]) {
    this.answers = answers;
  }

  send(step: Step): Promise<ApiResponse> {
    if (step === this.last) {
      this.retry++;
    } else {
      [this.last, this.retry, this.at] = [step, 0, this.at + 1];
    }
    const all = this.answers[this.at]!;
    return Promise.resolve(all[this.retry % all.length]!);
  }
}
