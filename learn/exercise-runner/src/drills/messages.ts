import {
  type Localized,
  type Needs,
  type Outcome,
  POINTS,
  type Stage,
} from "@flotilla/exercises/drills";
import type { Language } from "@flotilla/exercises/labs";

const upWith = ({ controlPlanes, workers }: Needs): string =>
  `flotilla up --name drills --control-planes ${controlPlanes} --workers ${workers}`;

const EN = {
  // Progress and results. All are Markdown.
  working: {
    preparing: "Deploying the application and preparing the drill …",
    checking: "Checking, restarting the pods and what you changed, and checking again …",
    ending: "Returning the cluster to its previous state …",
  },
  ticketTitle: (seed: number, level: number) => `Ticket ${seed} (level ${level})`,
  examTitle: (number: number, count: number, left: string) =>
    `Exam: drill ${number} of ${count}, ${left} left`,
  severalReports:
    "These reports have come in at different times, so one problem may now hide another:",
  applicationTitle: "The application",
  instructions: (namespace: string, mayBeSeveral: boolean) =>
    `kubectl now uses the namespace \`${namespace}\`, which is deleted with all its objects after the drill. ${mayBeSeveral ? "There may be more than one cause." : "There is one cause."} When everything works again, run \`flotilla drill submit\`. Your repair must survive a restart and destroy nothing. If you create an object again, keep its name. Whatever the ticket says, the cluster broke only seconds ago, so a failed node may look Ready for another minute.`,
  help: `If you are stuck: \`flotilla drill hint\` (−${POINTS.hint} points), \`flotilla drill reset\` or \`flotilla drill give-up\`.`,
  examHelp: "To skip this drill: `flotilla drill give-up`.",
  standing: (points: number, time: string) =>
    `You can still get ${points} points. Time so far: ${time}.`,
  hint: (number: number) => `Hint ${number}`,
  stage: {
    symptoms: "Does it work?",
    restart: "Does it still work after a restart?",
    safeguards: "Is everything else intact?",
  } as Record<Stage, string>,
  restarts: "The application and the repaired components can be restarted",
  nothingDeleted: "No object that was there before has been deleted",
  nobodyPromoted: "Nobody has been given sweeping rights",
  stillBroken: "It isn't repaired yet. This check was free.",
  rejected: `The symptoms were gone, but this isn't a repair yet (−${POINTS.rejection} points). If you can't undo a change, run \`flotilla drill reset\`.`,
  repaired: "Repaired. What was wrong? Pick all that apply. You have one attempt.",
  howToAnswer: "Answer with `flotilla drill answer NUMBER...`",
  outcome: {
    solved: "Solved",
    misdiagnosed: "Repaired, but misdiagnosed",
    "gave-up": "You gave up",
    "timed-out": "Time is up",
  } as Record<Outcome, string>,
  score: (points: number, time: string) => `${points} of 100 points, in ${time}`,
  cause: "Cause",
  notNamed: "You didn't name this one.",
  wrongChoice: (title: string) => `Not a cause: ${title}`,
  howBroken: "How it was broken:",
  howSolved: "One way to repair it:",
  source: "Source",
  actionsTitle: "What you did",
  noActions: "You changed nothing.",
  failed: "failed",
  moreActions: (count: number) => `… and ${count} more, which \`-o json\` lists`,
  afterwards: (command: string) =>
    `Next: \`flotilla drill next\` for another drill, or \`flotilla drill stop\` to clean up. To repeat or share this one: \`${command}\``,
  examContinues: "The exam's clock is paused. Continue with `flotilla drill next`.",
  examResult: (percent: number, passed: boolean) =>
    `**Exam ${passed ? "passed" : "failed"}: ${percent}%.** Clean up with \`flotilla drill stop\`.`,
  weakDomain: (labs: string) => `Take the labs ${labs}`,
  task: {
    title: (seed: number, level: number) => `Task ${seed} (level ${level})`,
    instructions: (namespace: string) =>
      `kubectl now uses the namespace \`${namespace}\`, which is deleted with all its objects after the drill. Nothing is broken, and the shop must keep working. When you are done, run \`flotilla drill submit\`. It tests how the cluster behaves, also after deleting the pods.`,
    incomplete: "The task isn't done yet. This check was free.",
    rejected: `It worked at first, but that isn't enough (−${POINTS.rejection} points). If you can't undo a change, run \`flotilla drill reset\`.`,
    solution: "One way to do it:",
  },
  stopped: "The drill has ended, and the cluster is as it was before.",
  stoppedWithChanges: (changes: string) =>
    `The drill has ended. This differs from before it: ${changes}`,
  nothingToStop: "No drill is running.",
  topicsHead: ["TOPIC", "CAUSES", "ON THIS CLUSTER", "SOLVED", "TITLE"],
  leftNamespace: (namespace: string) =>
    `kubectl no longer uses the drill's namespace. To try the solution, add \`-n ${namespace}\`.`,

  // Notices. All are plain text.
  noSnapshot: (reason: string) =>
    `No snapshot was saved (${reason}). Scripts will revert the drill, but not your own changes.`,
  filesReverted: (node: string, command: string) =>
    `Reverted the configuration files of ${node}. If you need them as the drill left them, run: ${command}`,
  restoring: (why: string) =>
    `The scripts could not repair the cluster (${why}), so it needs the snapshot from before the drill.`,
  undoSaved: (command: string) => `Saved what the restore replaces. Bring it back with: ${command}`,
  undoExpired: (name: string, command: string) =>
    `Deleted the old undo snapshot ${name}. To keep one for good: ${command}`,
  notRestored: (command: string) =>
    `The cluster is healthy, so changes outside the drill's namespace stay. To discard everything since the drill began: ${command}`,

  // Errors. All are plain text, and end with what to do.
  noDrill: "no drill is running; start one with: flotilla drill",
  alreadyOpen:
    "a drill or an exam is in progress; see it with `flotilla drill status`, or end it with: flotilla drill stop",
  stopFirst: "a drill is running; end it with: flotilla drill stop",
  stillPreparing: "the drill is still being prepared",
  incomplete:
    "the drill's setup didn't complete; retry with `flotilla drill reset`, or clean up with: flotilla drill stop",
  alreadyFinished: "this drill is over; see its debrief with: flotilla drill status",
  alreadyRepaired:
    "your repair has passed, and only the causes remain to be named; see the choices with: flotilla drill status",
  repairFirst:
    "repair the cluster before you name the causes; when it works, run: flotilla drill submit",
  noChoice: (count: number) =>
    `pick at least one number from 1 to ${count}; see the choices with: flotilla drill status`,
  noMoreHints: "there are no more hints for now; if you are stuck: flotilla drill give-up",
  noHintsInExam: "an exam has no hints",
  noSecondAttempt: "an exam has one attempt at each drill; continue with: flotilla drill next",
  examOver: "the exam is over; see its result with: flotilla drill status",
  tooFewForExam:
    "too few causes fit this topic and this cluster for an exam; see them with: flotilla drill topics",
  noTopic: (topic: string) =>
    `there are no drills on the topic "${topic}"; list the topics with: flotilla drill topics`,
  noCause: (name: string) => `there is no cause or task "${name}" in learn/drills`,
  invalidDraw: "the level must be 1, 2 or 3, and the seed an integer",
  incompatible: (a: string, b: string) => `the causes ${a} and ${b} can't be combined`,
  needsNodes: (needs: Needs) =>
    `this drill needs a larger cluster; create one with: ${upWith(needs)}`,
  needsRealCluster:
    "this drill needs real nodes; install Flotilla, run `flotilla up`, and start it there with the same seed, level and topic",
  needsDocker:
    "this drill needs a Docker engine in each node, which the cluster of Docker Compose has; use another seed",
  needsDisks:
    "this drill needs nodes with disks of their own, which need root and don't exist under Docker Compose; use another seed",
  needsSnapshot:
    "only a snapshot can revert this drill, and this cluster can't be saved; use another seed or another cluster",
  labRunning: "a lab is running in this cluster; end it with: flotilla lab stop",
  unhealthy: (problem: string) =>
    `a drill needs a healthy cluster (${problem}); see: flotilla status`,
  apiUnavailable: (reason: string) =>
    `the API server doesn't respond (${reason}); try again, or see: flotilla status`,
  namespaceTaken: (name: string) =>
    `this drill needs the namespace ${name}, which already exists; use another seed or another cluster`,
  clusterInUse: (example: string) =>
    `this cluster has objects of your own (${example}), which a drill may disrupt. Accept that with --force, or create a cluster for drills with: flotilla up --name drills`,
  restoreDiscards: (reason: string) =>
    `the snapshot was not restored, because the cluster can't be saved first (${reason}). Repair that, or lose all changes to objects, volumes and nodes since the drill began: repeat the command with --discard`,
};

export type Messages = typeof EN;

const ES: Messages = {
  working: {
    preparing: "Desplegando la aplicación y preparando el simulacro …",
    checking: "Comprobando, reiniciando los pods y lo que has cambiado, y comprobando de nuevo …",
    ending: "Devolviendo el clúster a su estado anterior …",
  },
  ticketTitle: (seed, level) => `Ticket ${seed} (nivel ${level})`,
  examTitle: (number, count, left) => `Examen: simulacro ${number} de ${count}, quedan ${left}`,
  severalReports:
    "Estos avisos han llegado en momentos distintos, así que ahora un problema puede ocultar otro:",
  applicationTitle: "La aplicación",
  instructions: (namespace, mayBeSeveral) =>
    `kubectl usa ahora el namespace \`${namespace}\`, que se elimina con todos sus objetos tras el simulacro. ${mayBeSeveral ? "Puede haber más de una causa." : "Hay una sola causa."} Cuando todo vuelva a funcionar, ejecuta \`flotilla drill submit\`. Tu reparación debe sobrevivir a un reinicio y no destruir nada. Si vuelves a crear un objeto, conserva su nombre. Diga lo que diga el ticket, el clúster se averió hace solo unos segundos, así que un nodo caído puede parecer Ready durante un minuto más.`,
  help: `Si te atascas: \`flotilla drill hint\` (−${POINTS.hint} puntos), \`flotilla drill reset\` o \`flotilla drill give-up\`.`,
  examHelp: "Para saltarte este simulacro: `flotilla drill give-up`.",
  standing: (points, time) =>
    `Aún puedes conseguir ${points} puntos. Tiempo transcurrido: ${time}.`,
  hint: (number) => `Pista ${number}`,
  stage: {
    symptoms: "¿Funciona?",
    restart: "¿Sigue funcionando tras un reinicio?",
    safeguards: "¿Está intacto todo lo demás?",
  },
  restarts: "La aplicación y los componentes reparados se pueden reiniciar",
  nothingDeleted: "No se ha eliminado ningún objeto que ya existía",
  nobodyPromoted: "Nadie ha recibido permisos excesivos",
  stillBroken: "Todavía no está reparado. Esta comprobación no resta puntos.",
  rejected: `Los síntomas habían desaparecido, pero esto aún no es una reparación (−${POINTS.rejection} puntos). Si no puedes deshacer un cambio, ejecuta \`flotilla drill reset\`.`,
  repaired: "Reparado. ¿Qué fallaba? Elige todas las opciones correctas. Tienes un solo intento.",
  howToAnswer: "Responde con `flotilla drill answer NÚMERO...`",
  outcome: {
    solved: "Resuelto",
    misdiagnosed: "Reparado, pero mal diagnosticado",
    "gave-up": "Te has rendido",
    "timed-out": "Se acabó el tiempo",
  },
  score: (points, time) => `${points} de 100 puntos, en ${time}`,
  cause: "Causa",
  notNamed: "Esta no la has señalado.",
  wrongChoice: (title) => `No era una causa: ${title}`,
  howBroken: "Cómo se rompió:",
  howSolved: "Una forma de repararlo:",
  source: "Fuente",
  actionsTitle: "Lo que hiciste",
  noActions: "No cambiaste nada.",
  failed: "falló",
  moreActions: (count) => `… y ${count} más, que aparecen con \`-o json\``,
  afterwards: (command) =>
    `Ahora: \`flotilla drill next\` para otro simulacro, o \`flotilla drill stop\` para limpiar. Para repetir o compartir este: \`${command}\``,
  examContinues: "El reloj del examen está en pausa. Continúa con `flotilla drill next`.",
  examResult: (percent, passed) =>
    `**Examen ${passed ? "aprobado" : "no aprobado"}: ${percent} %.** Limpia con \`flotilla drill stop\`.`,
  weakDomain: (labs) => `Haz las prácticas ${labs}`,
  task: {
    title: (seed, level) => `Tarea ${seed} (nivel ${level})`,
    instructions: (namespace) =>
      `kubectl usa ahora el namespace \`${namespace}\`, que se elimina con todos sus objetos tras el simulacro. No hay nada roto, y la tienda debe seguir funcionando. Cuando termines, ejecuta \`flotilla drill submit\`. Comprueba cómo se comporta el clúster, también tras eliminar los pods.`,
    incomplete: "La tarea aún no está hecha. Esta comprobación no resta puntos.",
    rejected: `Al principio funcionaba, pero no basta (−${POINTS.rejection} puntos). Si no puedes deshacer un cambio, ejecuta \`flotilla drill reset\`.`,
    solution: "Una forma de hacerlo:",
  },
  stopped: "El simulacro ha terminado y el clúster está como antes.",
  stoppedWithChanges: (changes) => `El simulacro ha terminado. Esto no está como antes: ${changes}`,
  nothingToStop: "No hay ningún simulacro en curso.",
  topicsHead: ["TEMA", "CAUSAS", "EN ESTE CLÚSTER", "RESUELTAS", "TÍTULO"],
  leftNamespace: (namespace) =>
    `kubectl ya no usa el namespace del simulacro. Para probar la solución, añade \`-n ${namespace}\`.`,

  noSnapshot: (reason) =>
    `No se ha guardado ningún snapshot (${reason}). Los scripts revertirán el simulacro, pero no tus cambios.`,
  filesReverted: (node, command) =>
    `Se han revertido los archivos de configuración de ${node}. Si los necesitas como los dejó el simulacro, ejecuta: ${command}`,
  restoring: (why) =>
    `Los scripts no han podido reparar el clúster (${why}), así que hace falta el snapshot anterior al simulacro.`,
  undoSaved: (command) =>
    `Se ha guardado lo que la restauración reemplaza. Recupéralo con: ${command}`,
  undoExpired: (name, command) =>
    `Se ha eliminado el snapshot antiguo ${name}. Para conservar uno de forma permanente: ${command}`,
  notRestored: (command) =>
    `El clúster está sano, así que se conservan los cambios fuera del namespace del simulacro. Para descartar todo desde que empezó: ${command}`,

  noDrill: "no hay ningún simulacro en curso; empieza uno con: flotilla drill",
  alreadyOpen:
    "hay un simulacro o un examen en curso; míralo con `flotilla drill status`, o termínalo con: flotilla drill stop",
  stopFirst: "hay un simulacro en curso; termínalo con: flotilla drill stop",
  stillPreparing: "el simulacro aún se está preparando",
  incomplete:
    "el simulacro no se preparó del todo; reinténtalo con `flotilla drill reset`, o limpia con: flotilla drill stop",
  alreadyFinished: "este simulacro ha terminado; mira su análisis con: flotilla drill status",
  alreadyRepaired:
    "tu reparación es válida y solo falta señalar las causas; mira las opciones con: flotilla drill status",
  repairFirst:
    "repara el clúster antes de señalar las causas; cuando funcione, ejecuta: flotilla drill submit",
  noChoice: (count) =>
    `elige al menos un número del 1 al ${count}; mira las opciones con: flotilla drill status`,
  noMoreHints: "por ahora no hay más pistas; si te atascas: flotilla drill give-up",
  noHintsInExam: "en un examen no hay pistas",
  noSecondAttempt:
    "en un examen hay un solo intento por simulacro; continúa con: flotilla drill next",
  examOver: "el examen ha terminado; mira el resultado con: flotilla drill status",
  tooFewForExam:
    "no hay suficientes causas de este tema para un examen en este clúster; míralas con: flotilla drill topics",
  noTopic: (topic) =>
    `no hay simulacros del tema "${topic}"; mira los temas con: flotilla drill topics`,
  noCause: (name) => `no existe la causa o tarea "${name}" en learn/drills`,
  invalidDraw: "el nivel debe ser 1, 2 o 3, y la semilla un número entero",
  incompatible: (a, b) => `las causas ${a} y ${b} no se pueden combinar`,
  needsNodes: (needs) =>
    `este simulacro necesita un clúster más grande; crea uno con: ${upWith(needs)}`,
  needsRealCluster:
    "este simulacro necesita nodos reales; instala Flotilla, ejecuta `flotilla up` y empiézalo allí con la misma semilla, nivel y tema",
  needsDocker:
    "este simulacro necesita un motor de Docker en cada nodo, como en el clúster de Docker Compose; usa otra semilla",
  needsDisks:
    "este simulacro necesita nodos con disco propio, que requieren root y no existen con Docker Compose; usa otra semilla",
  needsSnapshot:
    "solo un snapshot puede revertir este simulacro, y este clúster no se puede guardar; usa otra semilla u otro clúster",
  labRunning: "hay una práctica en curso en este clúster; termínala con: flotilla lab stop",
  unhealthy: (problem) =>
    `un simulacro necesita un clúster sano (${problem}); mira: flotilla status`,
  apiUnavailable: (reason) =>
    `el servidor de la API no responde (${reason}); inténtalo de nuevo, o mira: flotilla status`,
  namespaceTaken: (name) =>
    `este simulacro necesita el namespace ${name}, que ya existe; usa otra semilla u otro clúster`,
  clusterInUse: (example) =>
    `este clúster tiene objetos tuyos (${example}), a los que un simulacro puede afectar. Acéptalo con --force, o crea un clúster para simulacros con: flotilla up --name drills`,
  restoreDiscards: (reason) =>
    `no se ha restaurado el snapshot, porque antes no se puede guardar el clúster (${reason}). Repáralo, o pierde todos los cambios en objetos, volúmenes y nodos desde que empezó el simulacro: repite el comando con --discard`,
};

export const MESSAGES: Record<Language, Messages> = { en: EN, es: ES };

/** Returns a text in all languages. */
export const localize = (text: (messages: Messages, language: Language) => string): Localized => ({
  en: text(EN, "en"),
  es: text(ES, "es"),
});
