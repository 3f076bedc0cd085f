import { createLogger } from "@flotilla/process/logger.ts";
import { nodeDisk } from "../storage/node-disk.ts";
import { runEtcdutl } from "./etcdutl.ts";

process.exitCode = await runEtcdutl(process.argv.slice(2), {
  disk: nodeDisk(),
  log: createLogger("etcdutl"),
  print: (text) => void process.stderr.write(text),
  output: (text) => void process.stdout.write(text),
});
