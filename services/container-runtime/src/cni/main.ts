import { readFileSync, writeSync } from "node:fs";
import { createReply } from "./app.ts";

const { output, exitCode } = await createReply(
  process.env,
  process.env["CNI_COMMAND"] === "VERSION" ? "" : readFileSync(0, "utf8"),
);
writeSync(1, output);
process.exitCode = exitCode;
