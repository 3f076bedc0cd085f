// A POSIX shell, its utilities and its line editor, on a file system in memory.
export { absolute, Directory, File, FileError, FileTree, type Mount } from "./files.ts";
export {
  INTERNAL_ERROR,
  NOT_FOUND,
  Process,
  Processes,
  type Program,
  type Streams,
  type System,
} from "./process.ts";
export { createShell, PROGRAMS } from "./programs/index.ts";
export { KUBECONFIG, type KubectlDeps, kubectlProgram } from "./programs/kubectl.ts";
export { parseOptions, UsageError } from "./programs/options.ts";
export { runScript } from "./run-script.ts";
export { loadDirectory, type SavedDirectory, saveDirectory } from "./saved-directory.ts";
export { compileGlob } from "./script/expand.ts";
export { Input, type Output } from "./streams.ts";
export { InteractiveShell } from "./terminal/interactive-shell.ts";
export { splitKeys } from "./terminal/line-editor.ts";
export { LineInput } from "./terminal/line-input.ts";
