import { afterLast } from "@flotilla/base";
import { type Guide, type Lab, type Language, readGuide, readLab } from "@flotilla/exercises/labs";
import { LabError } from "../errors.ts";

/** A loaded lab. */
export interface FoundLab {
  dir: string;
  /** The directory's numeric prefix, such as "13", or "" */
  number: string;
  lab: Lab;
  guide: Guide;
}

/**
 * Reads and validates the lab in a directory.
 * @param readFile returns the text of a file
 * @throws LabError that names the invalid file and the reason
 */
export function readLabDir(
  dir: string,
  language: Language,
  readFile: (path: string) => string,
): FoundLab {
  const read = <T>(file: string, parse: (text: string) => T): T => {
    try {
      return parse(readFile(`${dir}/${file}`));
    } catch (error) {
      throw new LabError(`${dir}/${file}: ${(error as Error).message}`, { cause: error });
    }
  };
  const lab = read("lab.yaml", (text) => readLab(text, "lab.yaml"));
  const guide = read(`${language}.md`, (text) => validateGuide(readGuide(text, language), lab));
  if (language === "en") read("en.md", (text) => checkClaims(text, lab));
  return { dir, number: /^\d+/.exec(getDirectoryName(dir))?.[0] ?? "", lab, guide };
}

const getDirectoryName = (dir: string): string => afterLast(dir, "/");

/** Validates that the guide has a section for each step and a text for each question. */
function validateGuide(guide: Guide, { spec }: Lab): Guide {
  if (guide.sections.length !== spec.steps.length) {
    throw new Error(
      `it has ${guide.sections.length} sections (## …), and lab.yaml has ${spec.steps.length} steps`,
    );
  }
  for (const [i, { title, questions }] of guide.sections.entries()) {
    const { predict = [], ask = [] } = spec.steps[i] ?? {};
    const inSpec = [...predict, ...ask].map(({ name }) => name);
    const inGuide = Object.keys(questions);
    const unmatched = [
      ...inSpec.filter((name) => !inGuide.includes(name)),
      ...inGuide.filter((name) => !inSpec.includes(name)),
    ][0];
    if (unmatched !== undefined) {
      throw new Error(
        `"${title}": the question "${unmatched}" must be both here (- \`${unmatched}\`: …) and in lab.yaml`,
      );
    }
  }
  return guide;
}

/** Validates that each claim quotes the text, so that neither can be changed without the other. */
function checkClaims(text: string, { spec }: Lab): void {
  const stale = spec.steps.flatMap(({ claims }) => claims).find(({ says }) => !text.includes(says));
  if (stale) throw new Error(`it doesn't say "${stale.says}", which a claim in lab.yaml tests`);
}

export const inOrder = (dirs: readonly string[]): string[] =>
  [...dirs].sort((a, b) =>
    getDirectoryName(a).localeCompare(getDirectoryName(b), "en", { numeric: true }),
  );

/** Finds a lab by number, name or directory name. */
export const findLabDir = (dirs: readonly string[], query: string): string | undefined =>
  dirs.find((dir) => {
    const [, number = "", name = ""] = /^(?:0*(\d+)-)?(.*)$/.exec(getDirectoryName(dir)) ?? [];
    return (
      query.replace(/^0+(?=\d)/, "") === number || query === name || query === getDirectoryName(dir)
    );
  });
