// A differential fuzzer for upstream's kube-apiserver and ours. It either generates seeded requests
// and reports the differences, or replays known cases and records upstream's responses.
import { parseArgs } from "node:util";
import {
  ALLOWED,
  DESCRIPTIONS,
} from "../../../services/apiserver/src/integration/differential/allowed.ts";
import type { Client } from "../../../services/apiserver/src/integration/differential/client.ts";
import { upstreamServer } from "../../../services/apiserver/src/integration/differential/reference.ts";
import { discover } from "../../../services/apiserver/src/integration/differential/resources.ts";
import { CaseGenerator } from "./case-generator.ts";
import { Comparator } from "./comparator.ts";
import { FuzzRun } from "./fuzz-run.ts";
import { INJECTED_BUGS, withBug } from "./injected-bugs.ts";
import { record } from "./record.ts";
import { listObjects, Servers } from "./servers.ts";
import { transcribe } from "./transcript.ts";

const USAGE = `usage: npm run compare -- api [flags] [DIR …]            compare the responses to seeded requests
       npm run compare -- api --sweep [DIR …]           try every field of every built-in kind with each of its test values
       npm run compare -- api --transcribe FILE [flags] [DIR …]
                                                    only keep upstream's responses in this file
       npm run compare -- api --replay FILE [DIR …]     compare ours with them, without upstream's program
       npm run compare -- api --record FILE …           record upstream's responses to the cases in these files
       npm run compare -- api --inject-bugs             check that the fuzzer detects injected bugs

KUBE_APISERVER names upstream's kube-apiserver, unless it is on the PATH. etcd is needed, too.
The directories contain YAML and JSON files with Kubernetes objects. By default, these are the repository's own examples.

  --requests N     how many requests are compared (default 5000, or all in the file)
  --minutes N      end after so many minutes, with what was compared until then
  --seed N         another seed gives other requests (default 1)
  --kind KIND      only objects of this kind
  --output FILE    where a case of each difference is written (default api-differences.json)
  --strict         report allowed differences, too, except for descriptions of table columns
  --no-shrink      write the cases as they were found, which is faster`;

const OPTIONS = {
  requests: { type: "string" },
  minutes: { type: "string", default: "Infinity" },
  seed: { type: "string", default: "1" },
  kind: { type: "string" },
  output: { type: "string", default: "api-differences.json" },
  strict: { type: "boolean", default: false },
  "no-shrink": { type: "boolean", default: false },
  transcribe: { type: "string" },
  replay: { type: "string" },
  record: { type: "boolean", default: false },
  sweep: { type: "boolean", default: false },
  "inject-bugs": { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

const NOT_WITH_SWEEP = /^--(requests|minutes|seed|transcribe|replay|record|inject-bugs)\b/;

const REQUESTS = 5_000;
/** Each injected bug must be detected within this many requests. */
const REQUESTS_PER_BUG = 1_000;

const OWN_OBJECTS = [
  "examples",
  "services/apiserver/src/integration/kinds.yaml",
  "tests/upstream/api-fuzzer/objects.yaml",
];

export default async function fuzz(args: string[]): Promise<number> {
  const { values, positionals } = parseArgs({ args, allowPositionals: true, options: OPTIONS });
  const badFlag = values.sweep && args.find((arg) => NOT_WITH_SWEEP.test(arg));
  if (badFlag) {
    throw new Error(
      `--sweep always sends the same requests to both servers, so it can't be used with ${badFlag}`,
    );
  }

  const program = upstreamServer();
  if (values.help || (!program && !values.replay)) {
    console.error(values.help ? USAGE : `upstream's kube-apiserver is missing\n\n${USAGE}`);
    return values.help ? 0 : 2;
  }

  const objects = listObjects(
    values.record ? [] : positionals.length > 0 ? positionals : OWN_OBJECTS,
  );
  const servers = new Servers();
  const interrupted = () => {
    servers.stop();
    process.exit(130);
  };
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, interrupted);

  const end = performance.now() + Number(values.minutes) * 60_000;
  const shouldContinue = (sent: number) =>
    sent < Number(values.requests ?? (values.replay ? Infinity : REQUESTS)) &&
    performance.now() < end;
  const allowances = values.strict ? ALLOWED.filter(({ name }) => name === DESCRIPTIONS) : ALLOWED;

  try {
    if (values.replay) {
      const flotilla = await servers.startFlotilla(objects);
      const fuzzRun = new FuzzRun(
        new Comparator(undefined, flotilla, allowances),
        await discover(flotilla),
      );
      await fuzzRun.replay(values.replay, shouldContinue);
      fuzzRun.print();
      await fuzzRun.writeCases(values.output, false);
      return 0;
    }

    const upstream = await servers.startUpstream(program!, objects);
    const resources = await discover(upstream);
    const chosen = objects.filter(({ kind }) => !values.kind || values.kind === kind);
    const generator = () => new CaseGenerator(resources, chosen, Number(values.seed));
    if (values.transcribe) {
      await transcribe(upstream, resources, generator(), shouldContinue, values.transcribe);
      return 0;
    }

    const flotilla = await servers.startFlotilla(objects);
    const comparator = new Comparator(upstream, flotilla, allowances);
    if (values.record) return await record(comparator, resources, positionals);
    if (values["inject-bugs"]) {
      return await detectInjectedBugs(upstream, flotilla, resources, generator);
    }

    const fuzzRun = new FuzzRun(comparator, resources);
    await (values.sweep
      ? fuzzRun.tryAll(generator().sweep())
      : fuzzRun.run(generator(), shouldContinue));

    const requests = values.sweep ? "every field" : `seed ${values.seed}`;
    console.log(
      `upstream's kube-apiserver ${await fetchVersion(upstream)} and ours, ${requests}, ${generator().description}`,
    );
    fuzzRun.print();
    await fuzzRun.writeCases(values.output, !values["no-shrink"]);
    return 0;
  } finally {
    servers.stop();
  }
}

/** Injects one bug at a time. Returns 1 if any goes undetected. */
async function detectInjectedBugs(
  upstream: Client,
  flotilla: Client,
  resources: Awaited<ReturnType<typeof discover>>,
  generator: () => CaseGenerator,
): Promise<number> {
  const foundBy = async (comparator: Comparator) => {
    const fuzzRun = new FuzzRun(comparator, resources);
    await fuzzRun.run(generator(), (sent) => sent < REQUESTS_PER_BUG);
    return fuzzRun.found;
  };
  const known = await foundBy(new Comparator(upstream, flotilla));
  let missed = 0;
  for (const [name, change] of Object.entries(INJECTED_BUGS)) {
    const found = await foundBy(new Comparator(upstream, withBug(flotilla, change)));
    const [first] = [...found].filter((group) => !known.has(group));
    if (first === undefined) missed++;
    console.log(
      `${first === undefined ? "MISSED" : "found "}  ${name}${first === undefined ? "" : `: ${first}`}`,
    );
  }
  return missed === 0 ? 0 : 1;
}

async function fetchVersion(server: Client): Promise<string> {
  const { body } = await server.send({ method: "GET", path: "/version" });
  return (body as { gitVersion: string }).gitVersion;
}
