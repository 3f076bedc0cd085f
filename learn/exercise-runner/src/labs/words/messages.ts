import { formatValue, type Language, type Missing } from "@flotilla/exercises/labs";
import { type LoadSummary, loadText } from "@flotilla/process";
import type { DrillReport } from "../record/drill-results.ts";
import type { Report } from "../record/results.ts";

export interface Messages {
  listHead: string[];
  minutes: (count: number) => string;
  namespace: (name: string) => string;
  secondTerminal: string;
  keepsRunning: string;
  step: (number: number, of: number) => string;
  askHint: string;
  noHints: string;
  hint: (number: number, of: number) => string;
  wrong: string;
  wrongAnswers: (questions: string) => string;
  right: string;
  predicted: string;
  ungraded: string;
  seeStatus: string;
  noQuestion: (name: string, known: string) => string;
  compared: (answer: string, actual: string, right: boolean) => string;
  finished: (minutes: string) => string;
  next: (title: string) => string;
  missing: Record<Missing["kind"], string>;
  unobserved: (what: string) => string;
  busy: (load: LoadSummary) => string;
  observerFailed: (log: string) => string;
  stopped: string;
  nothingToStop: string;
  written: (file: string) => string;
  noResults: (student: string) => string;
  reportHead: string[];
  drillReportHead: string[];
  outcome: Record<DrillReport["outcome"], string>;
  verdict: Record<NonNullable<Report["problem"]> | "good", string>;
  limits: string;
  noLab: (query: string) => string;
  noneRunning: string;
  stillPreparing: string;
  incomplete: string;
  needsNodes: (controlPlanes: number, workers: number) => string;
  needsRealNodes: string;
  drillRunning: string;
  namespaceTaken: (name: string) => string;
  namespaceStuck: (name: string) => string;
  needsProgram: (name: string, debianPackage: string) => string;
}

const upWith = (controlPlanes: number, workers: number): string =>
  `flotilla up --name lab --control-planes ${controlPlanes} --workers ${workers}`;

export const MESSAGES: Record<Language, Messages> = {
  en: {
    listHead: ["NUMBER", "NAME", "TOPIC", "LEVEL", "TIME", "STEPS", "TITLE"],
    minutes: (count) => `${count} min`,
    namespace: (name) =>
      `kubectl uses the namespace ${name} until the lab ends (\`flotilla lab stop\`).`,
    secondTerminal:
      "Open a second terminal for your commands. This one shows your progress. To work here instead, press Ctrl-C.",
    keepsRunning:
      "The lab keeps running. `flotilla lab status` shows your progress, and `flotilla lab answer NAME=VALUE` answers a question.",
    step: (number, of) => `Step ${number} of ${of}`,
    askHint: "(Type ? and Enter for a hint.)",
    noHints: "There are no more hints for this step.",
    hint: (number, of) => `Hint ${number} of ${of}`,
    wrong: "That doesn't match the cluster's state. Try again.",
    wrongAnswers: (questions) => `That doesn't match the cluster's state: ${questions}. Try again.`,
    right: "That's right. Your answer is noted.",
    predicted: "Your prediction is noted. You will compare it with the result later.",
    ungraded: "Your answer is noted. It will be checked when you complete the rest of this step.",
    seeStatus: "`flotilla lab status` shows this step again, or the next one when you are done.",
    noQuestion: (name, known) =>
      `this step has no question "${name}"; its questions: ${known || "none"}`,
    compared: (answer, actual, right) =>
      `${right ? "✓" : "≠"} You predicted ${answer}. In your run it was ${actual}.`,
    finished: (minutes) =>
      `You have finished this lab in ${minutes} min. Run \`flotilla lab stop\` to clean up.`,
    next: (title) => `Next lab: **${title}**`,
    missing: {
      answer: "A question is unanswered. Answer it with `flotilla lab answer NAME=VALUE`.",
      "wrong-answer": "An answer doesn't match the cluster's state. Try again.",
      state: "The cluster isn't in the state that this step requires yet.",
    },
    unobserved: (what) =>
      `Can't check this step because the cluster didn't respond (${what}). Retry, or check \`flotilla status\`.`,
    busy: (load) =>
      `Inconclusive: the host is overloaded: ${loadText(load)}. The cluster is slower than usual, so timings are unreliable.`,
    observerFailed: (log) => `can't track your progress, because the lab's observer failed: ${log}`,
    stopped: "Lab stopped. The cluster has been restored to its previous state.",
    nothingToStop: "No lab is running.",
    written: (file) => `Your results are in ${file}. Give this file to your teacher.`,
    noResults: (student) => `${student} hasn't started any lab or drill here yet.`,
    reportHead: ["STUDENT", "LAB", "STEPS", "PREDICTED", "HINTS", "MINUTES", "CHECK"],
    drillReportHead: [
      "STUDENT",
      "DRILL",
      "SEED",
      "EXAM",
      "ATTEMPT",
      "OUTCOME",
      "POINTS",
      "HINTS",
      "MINUTES",
      "CHECK",
    ],
    outcome: {
      solved: "solved",
      misdiagnosed: "misdiagnosed",
      "gave-up": "gave up",
      "timed-out": "timed out",
      unfinished: "unfinished",
    },
    verdict: {
      good: "ok",
      changed: "CHANGED after it was written",
      "unknown-lab": "unknown lab",
      "other-values": "VALUES of another student",
      "impossible-times": "TIMES in the wrong order",
      copied: "COPIED: another student has the same run",
    },
    limits:
      "This check detects edits and copies. It can't prove that a run really took place, since the key that signs it is on the learner's host.",
    noLab: (query) => `lab "${query}" not found; list labs with: flotilla lab ls`,
    noneRunning: "no lab is running; choose one with: flotilla lab ls",
    stillPreparing: "the lab is still being prepared",
    incomplete: "the lab isn't set up completely; restart it with: flotilla lab reset",
    needsNodes: (controlPlanes, workers) =>
      `this lab needs ${controlPlanes} control plane nodes and ${workers} worker nodes; create a cluster with: ${upWith(controlPlanes, workers)}`,
    needsRealNodes: "this lab needs real nodes; start a local cluster with: npm start",
    drillRunning: "a drill is running in this cluster; end it with: flotilla drill stop",
    namespaceTaken: (name) =>
      `the namespace ${name} was not created by a lab, and this lab needs its name; if you no longer need it: kubectl delete namespace ${name}`,
    namespaceStuck: (name) =>
      `the namespace ${name} is stuck in Terminating; find out why with: flotilla why namespace/${name}`,
    needsProgram: (name, debianPackage) =>
      `labs require ${name}; install it (on Debian and Ubuntu: apt-get install ${debianPackage})`,
  },
  es: {
    listHead: ["NÚMERO", "NOMBRE", "TEMA", "NIVEL", "TIEMPO", "PASOS", "TÍTULO"],
    minutes: (count) => `${count} min`,
    namespace: (name) =>
      `kubectl trabaja en el namespace ${name} hasta que termine la práctica (\`flotilla lab stop\`).`,
    secondTerminal:
      "Abre otra terminal para tus comandos. Esta muestra tu progreso. Si prefieres trabajar aquí, pulsa Ctrl-C.",
    keepsRunning:
      "La práctica sigue en marcha. `flotilla lab status` muestra tu progreso, y `flotilla lab answer NOMBRE=VALOR` responde a una pregunta.",
    step: (number, of) => `Paso ${number} de ${of}`,
    askHint: "(Escribe ? y pulsa Intro para ver una pista.)",
    noHints: "No hay más pistas para este paso.",
    hint: (number, of) => `Pista ${number} de ${of}`,
    wrong: "Eso no es lo que muestra el clúster. Vuelve a mirar.",
    wrongAnswers: (questions) =>
      `Eso no es lo que muestra el clúster: ${questions}. Vuelve a mirar.`,
    right: "Es correcto. Tu respuesta queda anotada.",
    predicted: "Tu predicción queda anotada. Más adelante verás qué ha hecho tu propia ejecución.",
    ungraded:
      "Tu respuesta queda anotada. Se podrá comprobar cuando hayas hecho el resto de este paso.",
    seeStatus: "`flotilla lab status` muestra otra vez este paso, o el siguiente cuando termines.",
    noQuestion: (name, known) =>
      `este paso no tiene la pregunta "${name}"; pide ${known || "nada"}`,
    compared: (answer, actual, right) =>
      `${right ? "✓" : "≠"} Tu predicción: ${answer}. En tu ejecución: ${actual}.`,
    finished: (minutes) =>
      `Has terminado esta práctica en ${minutes} min. \`flotilla lab stop\` limpia los recursos.`,
    next: (title) => `Siguiente práctica: **${title}**`,
    missing: {
      answer:
        "Queda una pregunta por responder. Respóndela con `flotilla lab answer NOMBRE=VALOR`.",
      "wrong-answer": "Una respuesta no coincide con lo que muestra el clúster. Vuelve a mirar.",
      state: "El clúster aún no está como pide este paso.",
    },
    unobserved: (what) =>
      `No se puede ver si este paso está hecho, porque el clúster no ha respondido (${what}). Inténtalo de nuevo o mira \`flotilla status\`.`,
    busy: ({ cores, perCore, peakPerCore, lateMs }) =>
      `No concluyente: el host está sobrecargado. En cada una de sus ${cores} CPU había listos para ejecutarse ${formatValue(perCore, "es")} procesos a la vez (como mucho ${formatValue(peakPerCore, "es")}), y los temporizadores llegaron hasta ${Math.round(lateMs)} ms tarde. El clúster tarda más en todo, y los tiempos que se miden ahora dicen poco de él.`,
    observerFailed: (log) =>
      `no se puede seguir tu progreso, porque falló el observador de la práctica: ${log}`,
    stopped: "La práctica ha terminado y el clúster está como antes.",
    nothingToStop: "No hay ninguna práctica en curso.",
    written: (file) =>
      `Tus resultados están en ${file}. Entrega este archivo a tu profesor o profesora.`,
    noResults: (student) =>
      `${student} todavía no ha empezado ninguna práctica ni ningún simulacro aquí.`,
    reportHead: [
      "ESTUDIANTE",
      "PRÁCTICA",
      "PASOS",
      "ACIERTOS",
      "PISTAS",
      "MINUTOS",
      "COMPROBACIÓN",
    ],
    drillReportHead: [
      "ESTUDIANTE",
      "SIMULACRO",
      "SEMILLA",
      "EXAMEN",
      "INTENTO",
      "RESULTADO",
      "PUNTOS",
      "PISTAS",
      "MINUTOS",
      "COMPROBACIÓN",
    ],
    outcome: {
      solved: "resuelto",
      misdiagnosed: "mal diagnosticado",
      "gave-up": "abandonado",
      "timed-out": "sin tiempo",
      unfinished: "sin terminar",
    },
    verdict: {
      good: "correcto",
      changed: "MODIFICADO después de escribirse",
      "unknown-lab": "aquí no existe esa práctica",
      "other-values": "VALORES de otra persona",
      "impossible-times": "HORAS en un orden imposible",
      copied: "COPIADO: otra persona tiene la misma ejecución",
    },
    limits:
      "Así se descubren cambios y copias. No demuestra que la ejecución haya ocurrido de verdad, porque la clave que la firma está en el host del estudiante.",
    noLab: (query) => `no existe la práctica "${query}"; míralas con: flotilla lab ls`,
    noneRunning: "no hay ninguna práctica en curso; elige una con: flotilla lab ls",
    stillPreparing: "la práctica aún se está preparando",
    incomplete: "la práctica no se preparó del todo; reiníciala con: flotilla lab reset",
    needsNodes: (controlPlanes, workers) =>
      `esta práctica necesita ${controlPlanes} nodos del plano de control y ${workers} workers; crea un clúster con: ${upWith(controlPlanes, workers)}`,
    needsRealNodes: "esta práctica necesita nodos reales; arranca un clúster local con: npm start",
    drillRunning: "hay un simulacro en curso en este clúster; termínalo con: flotilla drill stop",
    namespaceTaken: (name) =>
      `el namespace ${name} no lo creó una práctica, y esta necesita su nombre; si ya no lo necesitas: kubectl delete namespace ${name}`,
    namespaceStuck: (name) =>
      `el namespace ${name} está atascado en Terminating; mira por qué con: flotilla why namespace/${name}`,
    needsProgram: (name, debianPackage) =>
      `las prácticas necesitan ${name}; instálalo (en Debian y Ubuntu: apt-get install ${debianPackage})`,
  },
};
