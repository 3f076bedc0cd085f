// The commands that need more than a terminal: a window on the page, or a program that is loaded on
// demand.
import { dirname } from "node:path";
import { Directory, FileError, type Program, UsageError } from "@flotilla/shell";
import { jqProgram, type RunJq } from "./jq.ts";

export interface Desktop {
  /**
   * Opens an editor, which closes if the signal aborts. Resolves to the new text, or to undefined
   * if the user discards it.
   */
  edit(path: string, text: string, signal: AbortSignal): Promise<string | undefined>;
  /** Shows a web page of the simulated network. */
  preview(url: string): void;
  readonly jq: RunJq;
}

const editor = (desktop: Desktop): Program => ({
  names: ["vi", "vim", "nano", "editor"],
  async run(process) {
    const [name, ...others] = process.args;
    if (name === undefined || name.startsWith("-") || others.length > 0) {
      throw new UsageError(`usage: ${process.words[0]} FILE`);
    }
    const { files } = process.system;
    const path = process.path(name);
    // Checked first, so that nobody types a text that can't be saved.
    if (!(files.find(dirname(path)) instanceof Directory)) {
      throw new FileError(name, "No such file or directory");
    }
    const text = await desktop.edit(
      path,
      files.find(path) ? process.read(name) : "",
      process.signal,
    );
    if (text === undefined) return 0;
    // Like vi, this ends the last line. The directory may have been removed meanwhile.
    files.mkdirAll(dirname(path));
    files.write(path, text === "" || text.endsWith("\n") ? text : `${text}\n`);
    return 0;
  },
});

const open = (desktop: Desktop): Program => ({
  names: ["open", "xdg-open"],
  run({ args: [url, ...others], words }) {
    if (!url || others.length > 0) throw new UsageError(`usage: ${words[0]} URL`);
    desktop.preview(url.includes("://") ? url : `http://${url}`);
    return 0;
  },
});

export const desktopPrograms = (desktop: Desktop): Program[] => [
  editor(desktop),
  open(desktop),
  jqProgram(desktop.jq),
];
