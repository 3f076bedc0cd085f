// Packs or unpacks an exported snapshot. It is a separate process, because without root it must run in a user namespace.
// Usage: snapshot-archive pack|unpack. It reads the job from stdin and prints the result, both in JSON.
import { text } from "node:stream/consumers";
import { errorMessage } from "@flotilla/base";
import { packArchive } from "./pack.ts";
import { unpackArchive } from "./unpack.ts";

try {
  const job = JSON.parse(await text(process.stdin));
  process.stdout.write(JSON.stringify(await (process.argv[2] === "pack" ? packArchive(job) : unpackArchive(job))));
} catch (error) {
  process.stderr.write(errorMessage(error));
  process.exitCode = 1;
}
