import { useTexts } from "../state/context.ts";

interface StudentResultsProps {
  student: string;
  /** A text that explains what the learner's name is used for. */
  hint: string;
  /** A text that describes the results file, or undefined if there are no results to save. */
  resultsHint: string | undefined;
  send(command: { action: "student"; name: string } | { action: "results" }): void;
}

/** Renders the learner's name, and the button that saves the results of their labs and drills. */
export function StudentResults({ student, hint, resultsHint, send }: StudentResultsProps) {
  const { labs: strings } = useTexts();

  return (
    <>
      <label class="student">
        {strings.student}{" "}
        <input
          value={student}
          maxLength={100}
          onChange={({ currentTarget: field }) => {
            const name = field.value.trim();
            if (name) {
              send({ action: "student", name });
            } else {
              field.value = student;
            }
          }}
        />
        <small>{hint}</small>
      </label>
      {resultsHint && (
        <p class="results">
          <button type="button" class="shell" onClick={() => send({ action: "results" })}>
            {strings.results}
          </button>{" "}
          <small>{resultsHint}</small>
        </p>
      )}
    </>
  );
}
