// A browser can't read these files, so tools/build/playground.ts replaces this module with the
// value that it exports.
import { join } from "node:path";
import { readScriptImages } from "@flotilla/exercise-runner/labs/script-image.ts";

export const SCRIPT_IMAGES = readScriptImages(join(import.meta.dirname, "../../../../.."));
