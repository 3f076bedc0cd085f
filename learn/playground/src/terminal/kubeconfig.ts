import { type FileTree, KUBECONFIG } from "@flotilla/shell";
import { parse, stringify } from "yaml";

interface Kubeconfig {
  contexts: { name: string; context: { namespace?: string } }[];
  "current-context": string;
}

const read = (files: FileTree): Kubeconfig => parse(files.read(KUBECONFIG));
const contextIn = (config: Kubeconfig) =>
  config.contexts.find(({ name }) => name === config["current-context"])?.context;

/** Returns the namespace in which the learner's kubectl works, or "". */
export const getNamespace = (files: FileTree): string => contextIn(read(files))?.namespace ?? "";

/** Returns the learner's kubeconfig with another namespace. "" means the default namespace. */
export function kubeconfigFor(files: FileTree, namespace: string): string {
  const config = read(files);
  const context = contextIn(config);
  if (context && namespace) {
    context.namespace = namespace;
  } else {
    delete context?.namespace;
  }
  return stringify(config);
}
