import type { ElectionStep, RaftRecord, ReplayedMember } from "@flotilla/recording";
import { useTexts } from "../state/context.ts";

const COLUMNS = 8;
/** How many columns are left for the entries of the new term. */
const NEW_ENTRIES = 3;

/**
 * Renders the tails of the members' logs, aligned by index. Each cell is an entry and shows its
 * term, as in the Raft paper's figures.
 */
export function RaftLogs({
  steps,
  members,
}: {
  steps: readonly ElectionStep[];
  members: readonly ReplayedMember[];
}) {
  const { election, locale } = useTexts();

  const elected = steps
    .filter((step) => step.kind !== "fault")
    .find(({ kind }) => kind === "elected")?.record;
  const longest = Math.max(
    0,
    ...(steps.at(-1)?.members ?? []).map(({ state }) => state?.last ?? 0),
  );
  // The columns are the same in all steps, so that entries stay in place.
  const first = Math.max(1, (elected ? elected.last + NEW_ENTRIES - 1 : longest) - COLUMNS + 1);
  const indexes = Array.from({ length: COLUMNS }, (_, i) => first + i);

  return (
    <table class="raft-logs">
      <caption>{election.logs}</caption>
      <thead>
        <tr>
          <th scope="row">{election.index}</th>
          {indexes.map((index) => (
            <th key={index} scope="col" title={index.toLocaleString(locale)}>
              {index < 10_000 ? index : `…${String(index).slice(-3)}`}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {members.map(({ name, state }) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {state ? (
              indexes.map((index) => (
                <Cell key={index} log={state} index={index} newTerm={elected?.term} />
              ))
            ) : (
              <td class="unrecorded" colSpan={COLUMNS}>
                {election.unrecorded}
              </td>
            )}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Cell({
  log,
  index,
  newTerm,
}: {
  log: RaftRecord;
  index: number;
  newTerm: number | undefined;
}) {
  const { legend } = useTexts().nodes;
  if (index > log.last) return <td data-entry="missing" />;
  const state = index <= log.committed ? "committed" : "written";
  // The term of a compacted entry, or of one before the recorded tail, is unknown.
  const term = log.logTerms[index - log.last + log.logTerms.length - 1] || "?";
  return (
    <td data-entry={state} data-new={term === newTerm}>
      {term}
      <span class="sr-only"> {legend[state]}</span>
    </td>
  );
}
