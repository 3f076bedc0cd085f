import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { LabFiles } from "../labs/classroom.ts";

const LABS = join(import.meta.dirname, "../../../labs");

/** Reads the files of all labs. */
export const labFiles = (): LabFiles =>
  Object.fromEntries(
    readdirSync(LABS).flatMap((lab) =>
      readdirSync(join(LABS, lab)).map((name) => [
        `${lab}/${name}`,
        readFileSync(join(LABS, lab, name), "utf8"),
      ]),
    ),
  );
