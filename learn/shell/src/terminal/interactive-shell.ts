import { TerminatedError } from "../process.ts";
import { CLEAR_SCREEN } from "../programs/watch.ts";
import { parseScript } from "../script/parse.ts";
import { ExitError } from "../script/session.ts";
import type { Shell } from "../script/shell.ts";
import { ScriptError } from "../script/syntax.ts";
import { Input, type Output } from "../streams.ts";
import { LineEditor, splitKeys } from "./line-editor.ts";
import { LineInput } from "./line-input.ts";

const CONTINUATION_PROMPT = "> ";

export interface InteractiveOptions {
  readonly shell: Shell;
  prompt(): string;
  show(text: string): void;
  /** Returns the terminal's width, if it is known. */
  readonly columns?: () => number;
  /** Called when the user exits the shell. */
  onExit(code: number): void;
}

/** A shell with a prompt and a line editor. */
export class InteractiveShell {
  private readonly options: InteractiveOptions;
  private readonly editor: LineEditor;
  /** Gets what is typed while a command runs. */
  private foreground: LineInput | undefined;
  /** The lines of a command that isn't complete yet. */
  private pendingLines = "";

  constructor(options: InteractiveOptions) {
    this.options = options;
    this.editor = new LineEditor(options.show, options.columns);
  }

  begin(): void {
    this.editor.begin(this.options.prompt());
  }

  type(text: string): void {
    for (const key of splitKeys(text)) this.take(key);
  }

  /** Switches the foreground command's input to raw mode. Returns a function that restores it. */
  enterRawMode(): () => void {
    return this.foreground?.enterRawMode() ?? (() => {});
  }

  private take(key: string): void {
    if (this.foreground) return this.foreground.take(key);
    if (key === "\x04" && this.editor.isEmpty) {
      this.options.show("\r\n");
      return this.options.onExit(this.options.shell.status);
    }
    if (key === "\x03") {
      this.options.show("^C\r\n");
      this.pendingLines = "";
      return this.begin();
    }
    const line = this.editor.take(key);
    if (line !== undefined) this.enter(this.pendingLines + line);
  }

  private enter(text: string): void {
    try {
      parseScript(text);
    } catch (error) {
      if (error instanceof ScriptError && error.isUnfinished) {
        this.pendingLines = `${text}\n`;
        return this.editor.begin(CONTINUATION_PROMPT);
      }
    }
    this.pendingLines = "";
    void this.run(text);
  }

  private async run(text: string): Promise<void> {
    const { shell, show, onExit } = this.options;
    let isAtLineStart = true;

    const tracked = (output: Output): Output => ({
      write(more) {
        if (more !== "") isAtLineStart = more.endsWith("\n") || more.endsWith(CLEAR_SCREEN);
        output.write(more);
      },
    });

    const foreground = new LineInput(tracked({ write: show }).write, () => shell.interrupt());
    this.foreground = foreground;
    const { process } = shell;
    try {
      await shell.runLine(text, {
        input: new Input(foreground),
        output: tracked(process.output),
        errors: tracked(process.errors),
      });
    } catch (error) {
      if (error instanceof ExitError || error instanceof TerminatedError) return onExit(error.code);
      shell.status = process.fail(error);
    } finally {
      this.foreground = undefined;
    }

    // As in zsh, the prompt gets its own line after output without a final newline, as from
    // `-o jsonpath`.
    if (!isAtLineStart) show("\r\n");
    this.begin();
    // Unread input goes to the next command, as when several lines are pasted.
    this.type(foreground.rest());
  }
}
