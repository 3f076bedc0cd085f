import { command } from "../../command.ts";
import {
  currentContext,
  DELETIONS,
  getContexts,
  LISTS,
  renameContext,
  setContext,
  useContext,
} from "./contexts.ts";
import { view } from "./view.ts";

export const config = command({
  name: "config",
  summary: "Change kubeconfig files",
  usage: "SUBCOMMAND",
  flags: {},
  subcommands: [
    currentContext,
    ...DELETIONS,
    ...LISTS,
    getContexts,
    renameContext,
    setContext,
    useContext,
    view,
  ],
});
