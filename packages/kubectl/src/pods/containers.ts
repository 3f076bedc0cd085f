import type { Pod } from "@flotilla/api";
import { CommandError } from "../errors.ts";
import { quote } from "../print/go-text.ts";

/** The annotation that names a pod's default container. */
const DEFAULT_CONTAINER = "kubectl.kubernetes.io/default-container";

const listNames = (containers: readonly { name: string }[] | undefined, suffix = ""): string[] =>
  (containers ?? []).map(({ name }) => name + suffix);

export const hasSeveral = ({ spec }: Pod): boolean =>
  spec.containers.length > 1 ||
  Boolean(spec?.initContainers?.length || spec?.ephemeralContainers?.length);

/** Lists the names of a pod's containers, such as "web, debugger (ephem), setup (init)". */
const formatContainerNames = ({ spec }: Pod): string =>
  [
    ...listNames(spec?.containers),
    ...listNames(spec?.ephemeralContainers, " (ephem)"),
    ...listNames(spec?.initContainers, " (init)"),
  ].join(", ");

/**
 * Returns the name of the requested or default container.
 * @param notify called with a message if one of several containers was chosen by default
 * @throws CommandError if there is no such container
 */
export function resolveContainer(
  pod: Pod,
  requested: string,
  notify: (text: string) => void,
): string {
  const { spec, metadata } = pod;
  const name = requested || metadata.annotations?.[DEFAULT_CONTAINER] || "";
  if (name === "") {
    const first = spec.containers[0]!.name;
    if (hasSeveral(pod)) {
      notify(`Defaulted container ${quote(first)} out of: ${formatContainerNames(pod)}\n`);
    }
    return first;
  }
  const all = [spec?.containers, spec?.initContainers, spec?.ephemeralContainers].flatMap(
    (containers) => listNames(containers),
  );
  if (!all.includes(name)) {
    throw new CommandError(
      `container ${name} is not valid for pod ${metadata.name} out of: ${formatContainerNames(pod)}`,
    );
  }
  return name;
}
