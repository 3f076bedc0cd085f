import type { storyEn } from "./story-en.ts";

export const storyEs: typeof storyEn = {
  kill: (what) => `Se mató: ${what}.`,
  pause: (what) => `Se pausó: ${what}.`,
  restart: (what) => `Se reinició: ${what}.`,
  exit: (what) => `Terminó: ${what}.`,
  off: (what) => `Se apagó: ${what}.`,
  fault: (action, what) => `Fallo inyectado en ${what}: ${action}.`,
  cutOff: (machine, others) => `${machine} quedó aislado de ${others}.`,
  lasted: (time) => `El fallo duró ${time}.`,
  led: (machine, after) => `${machine} fue elegido líder tras ${after}.`,
  ledAgain: (machine, after) => `${machine} fue reelegido tras ${after}.`,
  writes: (time) => `Las escrituras no estuvieron disponibles durante ${time}.`,
  writesUnavailable: "Las escrituras no están disponibles.",
  component: (machine, what, after) => `${machine} pasó a ser líder de ${what} tras ${after}.`,
  back: (after) => `Se recuperó tras ${after}.`,
  waiting: "Todavía no hay líder.",
};
