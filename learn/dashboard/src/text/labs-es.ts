import type { labsEn } from "./labs-en.ts";

export const labsEs: typeof labsEn = {
  about:
    "En una práctica haces una predicción, inyectas un fallo en este clúster y observas el resultado. Ejecuta los comandos en la terminal; tu progreso se comprueba automáticamente.",
  none: "Aquí no hay prácticas.",
  noneInFile:
    "Esto es un archivo guardado, y las prácticas necesitan un clúster en ejecución. Inicia uno con `flotilla up` y abre su dashboard con `flotilla open`.",
  minutes: (count) => `${count} min`,
  progress: (done, steps) => `${done} de ${steps} pasos hechos`,
  needs: (controlPlanes, workers) =>
    `necesita un clúster mayor (planos de control: ${controlPlanes}, workers: ${workers})`,
  needsRealNodes: "necesita nodos reales",
  needsLocalCluster:
    "Algunas prácticas necesitan nodos reales. Para iniciar un clúster así, ejecuta este comando en una copia local de Flotilla:",
  start: "Empezar",
  next: "Siguiente práctica sugerida",
  startNext: "Empezar esta práctica",
  completed: "completada",
  student: "Tu nombre",
  studentHint:
    "De él dependen los nombres y números de tus prácticas, y aparece en los resultados que entregas.",
  results: "Guardar mis resultados",
  resultsHint: "Un archivo para tu profesor o profesora, con tu mejor intento de cada práctica.",
  working: {
    preparing: "Preparando la práctica …",
    ending: "Terminando la práctica y restaurando el clúster …",
  },
  did: {
    start: "La práctica está lista. kubectl usa su namespace.",
    reset: "La práctica se ha reiniciado.",
    stop: "La práctica ha terminado y el clúster se ha restaurado.",
  },
  incomplete: "La preparación de esta práctica se interrumpió. Reiníciala o termínala.",
  intro: "Introducción",
  step: (number, count, title) => `Paso ${number} de ${count}: ${title}`,
  task: "Tarea",
  answer: "Responder",
  noted: "anotado",
  wrong: "Eso no es lo que muestra el clúster. Vuelve a mirar.",
  noticed: "La práctica continúa automáticamente al completar este paso.",
  hints: "Pistas",
  hint: "Dame una pista",
  anotherHint: "Otra pista",
  predicted: "Tu predicción:",
  inYourRun: "En tu ejecución:",
  right: "acertaste",
  different: "distinto",
  finished: (minutes) => `Has terminado esta práctica en ${minutes} min.`,
  stop: "Terminar la práctica",
  reset: "Reiniciar la práctica",
  stopHint: "Terminar o reiniciar la práctica deshace sus pasos.",
};
