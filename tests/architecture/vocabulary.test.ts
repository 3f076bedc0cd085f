import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { allFiles, ROOT } from "./sources.ts";
import { retiredWordsIn } from "./vocabulary.ts";

/** Binary files, recordings, texts that aren't ours, and the list of retired words itself. */
const SKIPPED = /\.(png|gif|ico|woff2|jsonl)$|^(LICENSE|package-lock\.json)$|^packages\/api\/(schema|src\/schema\/gen)\/|\/vocabulary\./;

/** Texts that have a retired word because they reproduce another program's output. */
const QUOTED = [
  /\[(certs|kubeconfig|control-plane|download-certs)\] .* folder/, // kubeadm
  /"time-out"/, // a rejection reason of API Priority and Fairness
  /Gateway Time-out/, // nginx
  /kubectl apply will no longer prune/, // kubectl
  /already present on machine|installed on the machine/, // the kubelet, cAdvisor
  /E_MACHINE/, // ELF
  /cluster-control-plane-machine-set-operator/, // a repository of OpenShift
  /[sS]panProcessor/, // OpenTelemetry
  /"machines"[,\]]/, // a directory that earlier versions created
];

test("retired words are found in prose, identifiers and paths", () => {
  for (const text of ["// Waits on the live page", "const LOOK_MS = 5;", "stateFolder", "src/way-out.ts", "class Ended extends Error {}"]) {
    assert.equal(retiredWordsIn(text).length, 1, text);
  }
  assert.deepEqual(retiredWordsIn("class TimeoutError extends Error {} // the etcd leader's state directory"), []);
});

test("no file has a retired word in its name or contents", () => {
  const found = allFiles()
    .filter((path) => !SKIPPED.test(path))
    .flatMap((path) => {
      const lines = [path, ...readFileSync(join(ROOT, path), "utf8").split("\n")];
      return lines.flatMap((line, number) => {
        const words = retiredWordsIn(line);
        return words.length === 0 || QUOTED.some((quoted) => quoted.test(line)) ? [] : `${path}:${number}: ${words.join(", ")}`;
      });
    });
  assert.deepEqual(found, [], "docs/reference/glossary.md has the standard terms");
});
