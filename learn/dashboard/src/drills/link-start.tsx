import { parseLink } from "@flotilla/exercises/drills/link.ts";
import { ANONYMOUS_STUDENT } from "@flotilla/exercises/labs/classroom.ts";
import { useEffect, useState } from "preact/hooks";
import { useDashboard, useTexts } from "../state/context.ts";
import { useDrillTexts } from "./texts.ts";

/**
 * Starts the drill of a link. A link to a particular drill may be a teacher's, and an attempt is
 * signed with the name that it begins with. So a learner without a name is asked for one first.
 */
export function LinkStart({ link, student }: { link: string; student: string }) {
  const { drills } = useDashboard();
  const { labs } = useTexts();
  const strings = useDrillTexts();
  const [name, setName] = useState("");

  const command = parseLink(link);
  const needsName =
    student === ANONYMOUS_STUDENT && (command.seed !== undefined || command.causes !== undefined);

  useEffect(() => {
    if (!needsName) drills.send(command);
  }, []);
  if (!needsName) return null;

  const start = (event: Event) => {
    event.preventDefault();
    if (name.trim()) drills.send({ action: "student", name: name.trim() });
    drills.send(command);
  };

  return (
    <form class="drill-form" onSubmit={start}>
      <p>
        {strings.about} {command.exam && `${strings.exam}: ${strings.examAbout}`}
      </p>
      <label class="student">
        {labs.student}{" "}
        <input
          value={name}
          maxLength={100}
          autoComplete="name"
          onInput={(event) => setName(event.currentTarget.value)}
        />
        <small>{strings.nameIsOptional}</small>
      </label>
      <div class="actions">
        <button type="submit" class="primary">
          {command.exam ? strings.startExam : strings.startLinked}
        </button>
      </div>
    </form>
  );
}
