import type { podsEn } from "./pods-en.ts";

export const podsEs: typeof podsEn = {
  title: "Pods",
  about: "Los contenedores de un pod comparten su dirección IP, y los volúmenes que montan.",
  none: "Aquí todavía no hay pods.",
  unknown: "Sus contenedores se desconocen, porque no se pudo leer su objeto.",
  onNode: (node) => `en ${node}`,
  address: "Dirección IP",
  volume: "Volumen",
  roles: { main: "Contenedor", init: "Contenedor de inicio", sidecar: "Sidecar" },
  ports: (ports) => `${ports.length > 1 ? "puertos" : "puerto"} ${ports.join(", ")}`,
  scheduler: "El planificador dice:",
  inLab: (ready, all) =>
    all === 0 ? "Esta práctica no tiene pods." : `Pods de esta práctica: ${ready}/${all} listos.`,
};
