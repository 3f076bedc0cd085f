import { readdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { runTranscript } from "@flotilla/testing/datadriven.ts";
import { TranscriptCluster } from "./testing/transcript.ts";

// UPDATE_TESTDATA=1 rewrites the golden files. Review the diff before you commit it.
const dir = join(dirname(dirname(fileURLToPath(import.meta.url))), "testdata");

for (const name of readdirSync(dir)) {
  test(name, () => {
    const cluster = new TranscriptCluster();
    runTranscript(join(dir, name), (command) => cluster.run(command));
  });
}
