import type { Environment } from "@flotilla/kubectl";
import { kubectl } from "@flotilla/kubectl";

/** A word, or a shell operator such as "&&". */
type Token = { readonly word: string } | { readonly operator: string };

const TOKEN =
  /\s*(?:(2>&1|2?>\s*\/dev\/null|&&|;|\|)|((?:'[^']*'|"[^"$`\\]*"|[^\s'"$`&;|<>()\\])+))/y;

/** Tokenizes a line. Returns undefined if it needs a real shell. */
function tokenizeLine(line: string): Token[] | undefined {
  const tokens: Token[] = [];
  TOKEN.lastIndex = 0;
  while (TOKEN.lastIndex < line.trimEnd().length) {
    const [, operator, word] = TOKEN.exec(line) ?? [];
    if (operator !== undefined) {
      tokens.push({ operator: operator.replace(/\s/g, "") });
    } else if (word !== undefined) {
      tokens.push({
        word: word.replace(/'([^']*)'|"([^"]*)"/g, (_, single, double) => single ?? double),
      });
    } else {
      return undefined;
    }
  }
  return tokens;
}

interface Program {
  readonly words: readonly string[];
  readonly marks: readonly string[];
  /** The preceding operator, such as "&&". */
  readonly after: string;
}

function parsePrograms(tokens: readonly Token[]): Program[] {
  const programs: { words: string[]; marks: string[]; after: string }[] = [
    { words: [], marks: [], after: ";" },
  ];
  for (const token of tokens) {
    if ("word" in token) {
      programs.at(-1)!.words.push(token.word);
    } else if (/>/.test(token.operator)) {
      programs.at(-1)!.marks.push(token.operator);
    } else {
      programs.push({ words: [], marks: [], after: token.operator });
    }
  }
  return programs.filter(({ words }) => words.length > 0);
}

/** The commands that may follow a pipe. */
const FILTERS: Record<string, (lines: string[], count: number) => string[]> = {
  head: (lines, count) => lines.slice(0, count),
  tail: (lines, count) => lines.slice(-count),
  sort: (lines) => lines.sort(),
};

/**
 * Splits a command of a recorded session into its programs. These may be kubectl and simple
 * filters, with && and pipes between them. Returns undefined if the command needs a real shell.
 */
export function parseCommand(command: string): { programs: Program[]; input: string } | undefined {
  const [first = "", ...rest] = command.split("\n");
  const [line = "", end] = first.split(/<<'?(\w+)'?/);
  const tokens = tokenizeLine(line);
  const programs = tokens && parsePrograms(tokens);
  const known = programs?.every(({ words: [name], after }) =>
    after === "|" ? name! in FILTERS : name === "kubectl",
  );
  return known
    ? { programs: programs!, input: end === undefined ? "" : `${rest.slice(0, -1).join("\n")}\n` }
    : undefined;
}

/** Runs a command as `sh` would, with stdout and stderr combined. */
export async function runCommand(
  { programs, input }: NonNullable<ReturnType<typeof parseCommand>>,
  env: Omit<Environment, "print" | "printErr" | "input">,
): Promise<{ output: string; code: number }> {
  let output = "";
  let code = 0;
  let last = "";

  for (const { words, marks, after } of programs) {
    if (after === "|") {
      const lines = FILTERS[words[0]!]!(last.trimEnd().split("\n"), Number(words[1]?.slice(1)));
      last = `${lines.join("\n")}\n`;
      code = 0;
      continue;
    }
    output += last;
    last = "";
    if (after === "&&" && code !== 0) continue;

    const decoder = new TextDecoder();
    code = await kubectl(words.slice(1), {
      ...env,
      input: async () => input,
      print(text) {
        if (!marks.includes(">/dev/null")) {
          last += typeof text === "string" ? text : decoder.decode(text);
        }
      },
      printErr(text) {
        if (!marks.includes("2>/dev/null")) last += text;
      },
    });
  }

  return { output: output + last, code };
}
