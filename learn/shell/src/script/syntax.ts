/** A part of a word. Quoted parts are exempt from field splitting and globbing. */
export type Part = { readonly quoted: boolean } & (
  | { readonly kind: "text"; readonly text: string }
  /** A variable expansion: ${name}, or ${name:-other}, where `operator` is ":-". */
  | {
      readonly kind: "variable";
      readonly name: string;
      readonly operator: string;
      readonly other: Word;
    }
  | { readonly kind: "output"; readonly script: Script }
  | { readonly kind: "sum"; readonly text: Word }
);
export type Word = readonly Part[];

export interface Redirect {
  /** The file descriptor: 0 is stdin, 1 stdout, 2 stderr. */
  readonly from: number;
  /**
   * The redirection operator. The target of "<<" is the here-document itself, and the target of "&"
   * is another file descriptor.
   */
  readonly kind: "<" | ">" | ">>" | "<<" | "&";
  readonly target: Word;
}

export type Command = { readonly redirects: readonly Redirect[] } & (
  | {
      readonly kind: "simple";
      readonly assignments: readonly (readonly [name: string, value: Word])[];
      readonly words: readonly Word[];
    }
  | {
      readonly kind: "if";
      readonly cases: readonly { readonly test: Script; readonly body: Script }[];
      readonly otherwise: Script;
    }
  | {
      readonly kind: "while";
      readonly until: boolean;
      readonly test: Script;
      readonly body: Script;
    }
  | {
      readonly kind: "for";
      readonly name: string;
      readonly words: readonly Word[] | undefined;
      readonly body: Script;
    }
  | {
      readonly kind: "case";
      readonly word: Word;
      readonly cases: readonly { readonly patterns: readonly Word[]; readonly body: Script }[];
    }
  | { readonly kind: "group"; readonly body: Script; readonly subshell: boolean }
  | { readonly kind: "function"; readonly name: string; readonly body: Command }
);

/** Commands with pipes between them. */
export interface Pipeline {
  readonly commands: readonly Command[];
  /** Whether it is preceded by "!". */
  readonly negated: boolean;
}

/** Pipelines with && and || between them. */
export interface Statement {
  readonly parts: readonly { readonly after: "" | "&&" | "||"; readonly pipeline: Pipeline }[];
  /** Whether it ends with "&". */
  readonly background: boolean;
}
export type Script = readonly Statement[];

/** A syntax or expansion error. */
export class ScriptError extends Error {
  override name = "ScriptError";
  /** Whether more lines could complete it. */
  readonly isUnfinished: boolean;

  constructor(message: string, { isUnfinished = false } = {}) {
    super(message);
    this.isUnfinished = isUnfinished;
  }
}
