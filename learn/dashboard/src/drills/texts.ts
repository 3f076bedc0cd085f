// The texts of the drills panel. They are loaded with it, unlike those in ../text.
import { useDashboard, useSettings } from "../state/context.ts";

const en = {
  about:
    "A drill breaks this cluster and gives you only a ticket. Find the cause, repair it in the terminal, and name it.",
  levelLabel: "Level",
  level: (level: number) => `Level ${level}`,
  levels: {
    1: "One cause that is easy to see",
    2: "One or two that take reasoning",
    3: "Two or three, some misleading",
  },
  topicLabel: "Topic",
  topicHint: "(causes solved / available)",
  anyTopic: "Any topic",
  seedLabel: "Seed",
  seedHint: "The same level, topic and seed always give the same drill",
  random: "random",
  start: "Start a drill",
  startLinked: "Start the drill",
  nameIsOptional: "You only need it to give your results to a teacher.",
  exam: "Exam",
  examAbout: "20 tasks and repairs in two hours, weighted like the CKA. No hints.",
  startExam: "Start an exam",
  needsLocalCluster:
    "Causes on nodes and in the control plane need real nodes. To start such a cluster, run this command in a checkout of Flotilla:",
  studentHint: "Identifies your results for your teacher.",
  resultsHint: "A file for your teacher, with your labs and drills.",
  working: {
    preparing: "Deploying an application, and preparing the drill …",
    checking: "Checking your repair …",
    ending: "Ending the drill and restoring the cluster …",
  },
  incomplete: "The setup of this drill was interrupted.",
  again: "Try again",
  force: "Go ahead anyway",
  discard: "Discard my changes",

  examDrill: (number: number, count: number) => `Exam: drill ${number} of ${count}`,
  seed: (seed: number) => `seed ${seed}`,
  elapsed: "elapsed",
  timeLeft: "time left",
  points: "points",
  pointsLeft: "points to win",
  stagesLabel: "Stages",
  stages: { broken: "Repair", repaired: "Name the cause", finished: "Debrief" },
  ticket: "Ticket",
  application: "The application, and the rules for a repair",
  hints: "Hints",
  hintNumber: (number: number) => `Hint ${number}.`,
  hint: "Get a hint",
  hintCost: (points: number) => `costs ${points} points`,
  noMoreHints: "none left",
  check: "Check my repair",
  checkCost: (points: number) => `a bad repair costs ${points} points`,
  checking:
    "Checking that the symptom is gone, that it stays gone after a restart, and that nothing else was damaged …",
  failedAt: {
    symptoms: "Not repaired yet",
    restart: "The repair didn't survive a restart",
    safeguards: "The symptom is gone, but something else was damaged",
  },
  passed: "passed",
  failed: "failed",
  ask: {
    reset: {
      button: "Start over",
      question: "This undoes your changes. Your time and points stay as they are.",
      confirm: "Undo my changes",
    },
    "give-up": {
      button: "Give up",
      question: "You get 0 points, and see the cause and a solution.",
      confirm: "Show the cause",
    },
  },
  link: "Copy link",
  linkHint: "Anyone who opens this link gets the same drill in a cluster of their own",
  copied: "Link copied",
  notCopied: "Copy the address bar instead",

  repaired: "The cluster is repaired.",
  pickCauses: (count: number) =>
    `Which of these ${count} causes did it have? Select all that apply.`,
  submit: "Submit",
  oneAttempt: "you have one attempt",

  outcomes: {
    solved: "Solved: you repaired the cluster and named the cause",
    misdiagnosed: "Repaired, but the diagnosis was wrong",
    "gave-up": "You gave up. Here is what was wrong",
    "timed-out": "Time is up. Here is what was wrong",
  },
  examResult: (isPassed: boolean, percent: number) =>
    `Exam ${isPassed ? "passed" : "failed"} with ${percent}%`,
  weakDomain: (labs: string) => `Take the labs ${labs}.`,
  wrongChoice: "Not a cause:",
  cause: "Cause",
  missedCause: "Cause that you missed",
  howItBroke: "How it was broken",
  solution: "One way to repair it",
  source: "Source:",
  whatYouDid: "What you did",
  replayHint: "Click a line to see the cluster at that time.",
  ticketArrived: "The ticket arrived",
  next: "Next drill",
  nextInExam: (number: number, count: number) => `Go to drill ${number} of ${count}`,
  stop: "End the drill",
  stopExam: "End the exam",
  stopHint: "Deletes the application and restores the cluster",
};

const es: typeof en = {
  about:
    "Un simulacro rompe este clúster y solo te da un ticket. Encuentra la causa, repárala en la terminal e identifícala.",
  levelLabel: "Nivel",
  level: (level) => `Nivel ${level}`,
  levels: {
    1: "Una causa fácil de ver",
    2: "Una o dos que exigen razonar",
    3: "Dos o tres, alguna engañosa",
  },
  topicLabel: "Tema",
  topicHint: "(causas resueltas / disponibles)",
  anyTopic: "Cualquier tema",
  seedLabel: "Semilla",
  seedHint: "El mismo nivel, tema y semilla dan siempre el mismo simulacro",
  random: "aleatoria",
  start: "Empezar un simulacro",
  startLinked: "Empezar el simulacro",
  nameIsOptional: "Solo lo necesitas si vas a entregar tus resultados.",
  exam: "Examen",
  examAbout: "20 tareas y reparaciones en dos horas, con los pesos del CKA. Sin pistas.",
  startExam: "Empezar un examen",
  needsLocalCluster:
    "Las causas en los nodos y en el plano de control necesitan nodos reales. Para iniciar un clúster así, ejecuta este comando en una copia local de Flotilla:",
  studentHint: "Aparece en los resultados que entregas.",
  resultsHint: "Un archivo para tu profesor o profesora, con tus prácticas y simulacros.",
  working: {
    preparing: "Desplegando una aplicación y preparando el simulacro …",
    checking: "Comprobando tu reparación …",
    ending: "Terminando el simulacro y restaurando el clúster …",
  },
  incomplete: "La preparación de este simulacro se interrumpió.",
  again: "Repetir",
  force: "Continuar de todos modos",
  discard: "Descartar mis cambios",

  examDrill: (number, count) => `Examen: ${number} de ${count}`,
  seed: (seed) => `semilla ${seed}`,
  elapsed: "transcurrido",
  timeLeft: "restante",
  points: "puntos",
  pointsLeft: "puntos en juego",
  stagesLabel: "Fases",
  stages: { broken: "Reparar", repaired: "Identificar la causa", finished: "Análisis" },
  ticket: "Ticket",
  application: "La aplicación y las reglas de una reparación",
  hints: "Pistas",
  hintNumber: (number) => `Pista ${number}.`,
  hint: "Pedir una pista",
  hintCost: (points) => `cuesta ${points} puntos`,
  noMoreHints: "no quedan más",
  check: "Comprobar",
  checkCost: (points) => `un mal arreglo cuesta ${points} puntos`,
  checking:
    "Comprobando que el síntoma ha desaparecido, que no vuelve tras un reinicio y que no se ha dañado nada más …",
  failedAt: {
    symptoms: "Aún no está reparado",
    restart: "La reparación no sobrevivió a un reinicio",
    safeguards: "El síntoma ha desaparecido, pero se ha dañado otra cosa",
  },
  passed: "correcto",
  failed: "falló",
  ask: {
    reset: {
      button: "Volver a empezar",
      question: "Esto deshace tus cambios. El tiempo y los puntos no cambian.",
      confirm: "Deshacer",
    },
    "give-up": {
      button: "Rendirme",
      question: "Obtienes 0 puntos y ves la causa y una solución.",
      confirm: "Ver la causa",
    },
  },
  link: "Copiar el enlace",
  linkHint: "Quien abra este enlace tendrá el mismo simulacro en su propio clúster",
  copied: "Enlace copiado",
  notCopied: "Copia la barra de direcciones",

  repaired: "El clúster está reparado.",
  pickCauses: (count) =>
    `¿Cuáles de estas ${count} causas tenía? Marca todas las que correspondan.`,
  submit: "Responder",
  oneAttempt: "tienes un solo intento",

  outcomes: {
    solved: "Resuelto: reparaste el clúster e identificaste la causa",
    misdiagnosed: "Reparado, pero el diagnóstico no era correcto",
    "gave-up": "Te has rendido. Esto es lo que fallaba",
    "timed-out": "Se acabó el tiempo. Esto es lo que fallaba",
  },
  examResult: (isPassed, percent) =>
    `Examen ${isPassed ? "aprobado" : "no aprobado"} con un ${percent} %`,
  weakDomain: (labs) => `Haz las prácticas ${labs}.`,
  wrongChoice: "No era una causa:",
  cause: "Causa",
  missedCause: "Causa que no marcaste",
  howItBroke: "Cómo se rompió",
  solution: "Una forma de repararlo",
  source: "Fuente:",
  whatYouDid: "Lo que hiciste",
  replayHint: "Haz clic en una línea para ver el clúster en ese momento.",
  ticketArrived: "Llegó el ticket",
  next: "Siguiente simulacro",
  nextInExam: (number, count) => `Ir al simulacro ${number} de ${count}`,
  stop: "Terminar",
  stopExam: "Terminar el examen",
  stopHint: "Elimina la aplicación y restaura el clúster",
};

/** The texts that differ for a task, which has something to build instead of a cause to find. */
const TASK_TEXTS: Record<"en" | "es", Partial<typeof en>> = {
  en: {
    stages: { ...en.stages, broken: "Build" },
    ticket: "Task",
    application: "The application, which must keep working",
    check: "Check my work",
    checkCost: (points) => `a bad solution costs ${points} points`,
    checking: "Checking that it works, also after a restart, and that nothing else was damaged …",
    failedAt: {
      symptoms: "Not done yet",
      restart: "It didn't survive a restart",
      safeguards: "It works, but that isn't enough",
    },
    ask: {
      ...en.ask,
      "give-up": {
        button: "Give up",
        question: "You get 0 points, and see a solution.",
        confirm: "Show a solution",
      },
    },
    outcomes: {
      ...en.outcomes,
      solved: "Done",
      "gave-up": "You gave up",
      "timed-out": "Time is up",
    },
    cause: "Task",
    solution: "One way to do it",
    ticketArrived: "The task arrived",
  },
  es: {
    stages: { ...es.stages, broken: "Construir" },
    ticket: "Tarea",
    application: "La aplicación, que debe seguir funcionando",
    checkCost: (points) => `una mala solución cuesta ${points} puntos`,
    checking:
      "Comprobando que funciona, también tras un reinicio, y que no se ha dañado nada más …",
    failedAt: {
      symptoms: "Aún no está hecha",
      restart: "No sobrevivió a un reinicio",
      safeguards: "Funciona, pero no basta",
    },
    ask: {
      ...es.ask,
      "give-up": {
        button: "Rendirme",
        question: "Obtienes 0 puntos y ves una solución.",
        confirm: "Ver una solución",
      },
    },
    outcomes: {
      ...es.outcomes,
      solved: "Hecha",
      "gave-up": "Te has rendido",
      "timed-out": "Se acabó el tiempo",
    },
    cause: "Tarea",
    solution: "Una forma de hacerlo",
    ticketArrived: "Llegó la tarea",
  },
};

export function useDrillTexts(): typeof en {
  const language = useSettings().language.value;
  const isTask = useDashboard().drills.state.value?.drill?.isTask;

  const texts = language === "es" ? es : en;
  return isTask ? { ...texts, ...TASK_TEXTS[language] } : texts;
}

/** Formats a duration as minutes and seconds, such as "4:05". */
export function minutesAndSeconds(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}
