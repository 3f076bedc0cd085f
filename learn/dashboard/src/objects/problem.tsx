import type { Problem } from "@flotilla/recording";
import { useDashboard, useTexts } from "../state/context.ts";

/** Renders an API server error with the fields that it names, and a merge button on a conflict. */
export function ProblemText({ problem: { message, causes = [], merged } }: { problem: Problem }) {
  const { editor: state } = useDashboard();
  const { editor } = useTexts();
  // With several fields, the message ends with a list of them: 'Deployment "web" is invalid:
  // [spec.replicas: …, …]'.
  const summary = causes.length > 1 ? message.split(": [")[0] : message;

  return (
    <div class="problem" role="alert" id="problem">
      <p>{merged ? editor.conflict : summary}</p>
      {(merged || causes.length > 1) && (
        <ul>
          {causes.map(({ field, message }) => (
            <li key={`${field} ${message}`}>
              <code>{field}</code> {message}
            </li>
          ))}
        </ul>
      )}
      {merged && (
        <button type="button" onClick={() => state.takeMerged()}>
          {editor.merge}
        </button>
      )}
    </div>
  );
}
