import type { incidentsEn } from "./incidents-en.ts";

export const incidentsEs: typeof incidentsEn = {
  kill: (what) => `Se mató: ${what}.`,
  pause: (what) => `Se pausó: ${what}.`,
  restart: (what) => `Se reinició: ${what}.`,
  exit: (what) => `Terminó: ${what}.`,
  off: (what) => `Se apagó: ${what}.`,
  fault: (action, what) => `Fallo inyectado en ${what}: ${action}.`,
  cutOff: (node, others) => `${node} quedó aislado de ${others}.`,
  lasted: (time) => `El fallo duró ${time}.`,
  led: (node, after) => `${node} fue elegido líder tras ${after}.`,
  ledAgain: (node, after) => `${node} fue reelegido tras ${after}.`,
  writes: (time) => `Las escrituras no estuvieron disponibles durante ${time}.`,
  writesUnavailable: "Las escrituras no están disponibles.",
  component: (node, what, after) => `${node} pasó a ser líder de ${what} tras ${after}.`,
  back: (after) => `Se recuperó tras ${after}.`,
  waiting: "Todavía no hay líder.",
};
