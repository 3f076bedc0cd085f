// What `flotilla drill` prints, as paragraphs of Markdown.
import type { Action, Debrief, DrillView } from "@flotilla/exercises/drills";
import type { Messages } from "../messages.ts";

const MAX_ACTIONS = 40;
const MAX_ACTION_LENGTH = 110;

/** Formats a duration as "7:05". */
function clockTime(durationMs: number): string {
  const seconds = Math.max(0, Math.round(durationMs / 1000));
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}

const codeBlock = (text: string): string => `~~~~\n${text}\n~~~~`;

/** Returns all that there is to say about a drill in its current state. */
export function statusScreen(view: DrillView, messages: Messages): string[] {
  switch (view.state) {
    case "broken":
      return [
        ...ticketScreen(view, messages),
        ...view.hints.map((_, i) => hintText(view, i, messages)),
        standingText(view, messages),
      ];
    case "repaired":
      return [
        `**${messages.repaired}**`,
        view.choices.map((choice, i) => `${i + 1}. ${choice}`).join("\n"),
        messages.howToAnswer,
      ];
    case "finished":
      return [
        `**${messages.outcome[view.outcome]}: ${messages.score(view.points, clockTime(view.elapsedMs))}**`,
        ...view.debrief.causes.flatMap((cause) =>
          view.isTask
            ? taskScreen(cause, messages)
            : causeScreen(cause, view.outcome === "misdiagnosed" && !cause.named, messages),
        ),
        ...view.debrief.wrongChoices.map((title) => `✗ ${messages.wrongChoice(title)}`),
        `**${messages.actionsTitle}**`,
        ...actionsScreen(view.debrief.actions, view.startedMs, messages),
        messages.leftNamespace(view.namespace),
        ...nextStepScreen(view, messages),
      ];
  }
}

export function ticketScreen(
  { exam, seed, level, ticket, application, namespace, isTask }: DrillView,
  messages: Messages,
): string[] {
  const title = isTask ? messages.task.title : messages.ticketTitle;
  return [
    `**${exam ? messages.examTitle(exam.number, exam.count, clockTime(exam.remainingMs)) : title(seed, level)}**`,
    ...(ticket.length > 1
      ? [messages.severalReports, ticket.map((report) => `- ${report}`).join("\n")]
      : ticket),
    `**${messages.applicationTitle}**`,
    application,
    isTask ? messages.task.instructions(namespace) : messages.instructions(namespace, level > 1),
    exam ? messages.examHelp : messages.help,
  ];
}

export const hintScreen = (view: DrillView, messages: Messages): string[] => [
  hintText(view, view.hints.length - 1, messages),
  standingText(view, messages),
];

/** Lists the checks by stage, and says what to do next. */
export function checkScreen(view: DrillView, messages: Messages): string[] {
  const rows = view.lastCheck ?? [];
  const stages = [...Map.groupBy(rows, ({ stage }) => stage)].flatMap(([stage, checks]) => [
    `**${messages.stage[stage]}**`,
    checks.map(({ passed, text }) => `- ${passed ? "✓" : "✗"} ${text}`).join("\n"),
  ]);
  if (view.state !== "broken") return [...stages, ...statusScreen(view, messages)];

  const { incomplete, rejected } = view.isTask
    ? messages.task
    : { incomplete: messages.stillBroken, rejected: messages.rejected };
  return [...stages, rows.at(-1)?.stage === "symptoms" ? incomplete : rejected];
}

const hintText = ({ hints }: DrillView, index: number, messages: Messages): string =>
  `**${messages.hint(index + 1)}:** ${hints[index]}`;

const standingText = ({ points, elapsedMs }: DrillView, messages: Messages): string =>
  messages.standing(points, clockTime(elapsedMs));

function causeScreen(
  cause: Debrief["causes"][number],
  isMissed: boolean,
  messages: Messages,
): string[] {
  return [
    `**${messages.cause}: ${cause.title}**`,
    ...(isMissed ? [`✗ ${messages.notNamed}`] : []),
    cause.explanation,
    messages.howBroken,
    codeBlock(cause.break),
    messages.howSolved,
    codeBlock(cause.solution),
    sourceText(cause, messages),
  ];
}

const taskScreen = (task: Debrief["causes"][number], messages: Messages): string[] => [
  `**${task.title}**`,
  task.explanation,
  messages.task.solution,
  codeBlock(task.solution),
  sourceText(task, messages),
];

const sourceText = ({ source: { title, url } }: Debrief["causes"][number], messages: Messages) =>
  `${messages.source}: ${url ? `[${title}](${url})` : title}`;

function actionsScreen(
  actions: readonly Action[],
  startedMs: number,
  messages: Messages,
): string[] {
  if (actions.length === 0) return [messages.noActions];
  const lines = actions.slice(0, MAX_ACTIONS).map(({ atMs, text, failed }) => {
    const line = text.replaceAll(/\s+/g, " ");
    const short = line.length > MAX_ACTION_LENGTH ? `${line.slice(0, MAX_ACTION_LENGTH)}…` : line;
    return `${clockTime(atMs - startedMs).padStart(5)}  ${short}${failed ? ` (${messages.failed})` : ""}`;
  });
  return [
    codeBlock(lines.join("\n")),
    ...(actions.length > MAX_ACTIONS ? [messages.moreActions(actions.length - MAX_ACTIONS)] : []),
  ];
}

function nextStepScreen({ exam, command = "" }: DrillView, messages: Messages): string[] {
  if (!exam) return [messages.afterwards(command)];
  if (!exam.result) return [messages.examContinues];

  const { percent, passed, domains } = exam.result;
  const rows = domains.map(({ title, percent, labs }) => {
    const advice = labs.length > 0 ? `. ${messages.weakDomain(labs.join(", "))}` : "";
    return `- ${labs.length > 0 ? "✗" : "✓"} ${title}: ${percent}%${advice}`;
  });
  return [messages.examResult(percent, passed), rows.join("\n")];
}
