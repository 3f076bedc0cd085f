import type { Surroundings } from "./settings.ts";

/** The end of a command that Docker runs in the container, such as `docker compose exec flotilla flotilla`. */
const INSIDE = /exec (?:-it )?(\S+) flotilla$/;
/** A command that Kubernetes runs in a pod: `kubectl exec -it -n lab flotilla-0 -- flotilla`. */
const IN_POD = /^kubectl exec -it -n (\S+) (\S+) -- flotilla$/;

/**
 * Returns commands of Docker or kubectl for a user who is outside of the container that has the cluster, or undefined for all others.
 * @param path a file or folder in the container
 */
export function fromOutside({ command, removal }: Pick<Surroundings, "command" | "removal">, path: string) {
  const shell = command.replace(/flotilla$/, "bash");
  // kubectl needs the name that the copy will have.
  if (IN_POD.test(command)) return { shell, copy: command.replace(IN_POD, `kubectl cp $1/$2:${path} ${path.split("/").at(-1)}`) };
  if (!removal || !INSIDE.test(command)) return undefined;
  return { shell, copy: command.replace(INSIDE, `cp $1:${path} .`) };
}
