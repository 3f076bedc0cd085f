/** The strings of the pods view. pods-es.ts has the Spanish ones. */
export const podsEn = {
  title: "Pods",
  about: "The containers of a pod share its IP address, and the volumes that they mount.",
  none: "There are no pods here yet.",
  unknown: "Its containers are unknown, because its object couldn't be read.",
  onNode: (node: string) => `on ${node}`,
  address: "IP address",
  volume: "Volume",
  roles: { main: "Container", init: "Init container", sidecar: "Sidecar" },
  ports: (ports: readonly number[]) => `${ports.length > 1 ? "ports" : "port"} ${ports.join(", ")}`,
  scheduler: "The scheduler says:",
  inLab: (ready: number, all: number) =>
    all === 0 ? "This lab has no pods." : `Pods of this lab: ${ready}/${all} ready.`,
};
