import { useState } from "preact/hooks";
import { Sentence } from "../labs/text.tsx";
import { useDashboard } from "../state/context.ts";
import { useDrillTexts } from "./texts.ts";

/** Renders the form in which the learner picks the causes from a list, after the repair. */
export function NameCauses({ choices }: { choices: readonly string[] }) {
  const { drills } = useDashboard();
  const strings = useDrillTexts();
  /** The numbers of the selected choices, starting at 1. */
  const [picked, setPicked] = useState<readonly number[]>([]);

  const toggle = (number: number) =>
    setPicked(
      picked.includes(number) ? picked.filter((each) => each !== number) : [...picked, number],
    );
  const submit = (event: Event) => {
    event.preventDefault();
    if (picked.length > 0) drills.send({ action: "answer", choices: [...picked] });
  };

  return (
    <form class="name-causes" onSubmit={submit}>
      <fieldset>
        <legend>
          <b>{strings.repaired}</b> {strings.pickCauses(choices.length)}
        </legend>
        {choices.map((title, i) => (
          <label key={title}>
            <input
              type="checkbox"
              checked={picked.includes(i + 1)}
              onChange={() => toggle(i + 1)}
            />
            <span>
              <Sentence of={title} />
            </span>
          </label>
        ))}
      </fieldset>
      <footer class="drill-actions">
        <div class="actions">
          <button type="submit" class="primary" aria-disabled={picked.length === 0}>
            {strings.submit} <small>{strings.oneAttempt}</small>
          </button>
        </div>
      </footer>
    </form>
  );
}
