// Records upstream's responses to known cases. `.ci/run` replays them without upstream's binary.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import {
  type Case,
  pickCaseFields,
  type RecordedCase,
} from "../../../services/apiserver/src/integration/differential/cases.ts";
import { normal } from "../../../services/apiserver/src/integration/differential/compare.ts";
import type { Resource } from "../../../services/apiserver/src/integration/differential/resources.ts";
import type { Comparator } from "./comparator.ts";
import { forAll } from "./concurrent.ts";

const FILE = fileURLToPath(
  new URL(
    "../../../services/apiserver/src/integration/differential/recorded.jsonl",
    import.meta.url,
  ),
);
/** Longer responses are omitted to keep the file small. */
const MAX_LENGTH = 2_000;
const getCaseKey = (each: Case) => JSON.stringify(pickCaseFields(each));

/**
 * Adds the cases in the files to the recorded ones. A case whose responses differ is omitted until
 * that is fixed.
 */
export async function record(
  comparator: Comparator,
  resources: ReadonlyMap<string, Resource>,
  files: readonly string[],
): Promise<number> {
  const known = existsSync(FILE) ? readFileSync(FILE, "utf8").trim().split("\n") : [];
  const cases = new Map<string, Case>();
  for (const line of known) {
    if (line !== "") cases.set(getCaseKey(JSON.parse(line)), JSON.parse(line));
  }
  for (const file of files) {
    for (const each of JSON.parse(readFileSync(file, "utf8")) as Case[]) {
      cases.set(getCaseKey(each), pickCaseFields(each));
    }
  }
  const responses = await forAll(cases.values(), (each, index) =>
    responseTo(comparator, resources, each, index),
  );
  const recorded = responses.filter((each) => each !== undefined);
  writeFileSync(FILE, recorded.map((each) => `${JSON.stringify(each)}\n`).join(""));
  console.log(`${recorded.length} of ${cases.size} cases are recorded`);
  return 0;
}

/** Returns the case with upstream's response, or undefined if it is omitted. */
async function responseTo(
  comparator: Comparator,
  resources: ReadonlyMap<string, Resource>,
  each: Case,
  index: number,
): Promise<RecordedCase | undefined> {
  const { create, changes } = each;
  // No response contains this name by accident. It is unique per case, since some deleted objects
  // wait for a controller.
  const name = `recorded-name-${index}`;
  const resource = resources.get(`${create.apiVersion}/${create.kind}`);
  const verdicts = resource ? await comparator.try(each, resource, name) : [];
  const last = verdicts.at(-1);
  if (last === undefined || last.kind !== undefined || verdicts.length !== changes.length + 1) {
    console.log(
      `left out: ${getCaseKey(each).slice(0, 200)}\n  ${last?.differences[0] ?? "an earlier request already failed"}`,
    );
    return undefined;
  }
  const upstream = JSON.parse(
    JSON.stringify(normal(last.upstream)).replaceAll(name, "<name>"),
  ) as RecordedCase["upstream"];
  return JSON.stringify(upstream).length <= MAX_LENGTH
    ? { ...pickCaseFields(each), upstream }
    : undefined;
}
