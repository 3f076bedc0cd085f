// The object editor's state. Unapplied drafts are kept across navigation.
import type { ActionReply, ObjectRef, Problem } from "@flotilla/recording";
import { type ReadonlySignal, type Signal, signal } from "@preact/signals";
import { RejectedError, type Requests } from "./requests.ts";

/** The edit target: an existing object, or a manifest for new ones. */
export type Edited = ObjectRef | "new";

export interface Draft {
  /** The text as returned by the server. */
  before: string;
  text: string;
  /** Whether the values of a Secret are hidden, so that it can only be read. */
  hidden: boolean;
  /** Why the draft could not be loaded or applied. */
  problem?: Problem;
}

export interface Editor {
  /** The kind and the namespace whose objects are listed. */
  type: Signal<string>;
  namespace: Signal<string>;
  /** The target that is being edited, or undefined while the list is shown. */
  edited: ReadonlySignal<Edited | undefined>;
  /** The draft of the edited target, or undefined while it is being loaded. */
  draft: ReadonlySignal<Draft | undefined>;
  busy: ReadonlySignal<boolean>;
  open(edited: Edited | undefined): void;
  write(text: string): void;
  /**
   * Loads the object again. The user's changes are lost.
   * @param options.revealSecret whether to show the values of a Secret
   */
  reload(options: { revealSecret: boolean }): Promise<void>;
  apply(): Promise<void>;
  /** Resolves a conflict by showing the latest version with the user's changes merged in. */
  takeMerged(): void;
}

const EMPTY: Draft = { before: "", text: "", hidden: false };
const SECRETS = "v1/secrets";
const getEditedId = (edited: Edited): string =>
  edited === "new" ? edited : `${edited.type} ${edited.namespace} ${edited.name}`;

/**
 * Creates the state of the object editor.
 * @param notify called with the reply to each change, and without one when the next change is sent
 */
export function createEditor(
  requests: Pick<Requests, "yaml" | "edit" | "apply">,
  notify: (reply?: ActionReply) => void,
): Editor {
  const edited = signal<Edited | undefined>();
  const draft = signal<Draft | undefined>();
  const busy = signal(false);
  const drafts = new Map<string, Draft>();

  /** Stores a draft, and shows it if its object is still being edited. */
  const keep = (of: Edited, next: Draft) => {
    drafts.set(getEditedId(of), next);
    if (edited.peek() === of) draft.value = next;
  };
  const load = async (of: Edited, options: { revealSecret: boolean }): Promise<void> => {
    if (of === "new") return keep(of, EMPTY);
    try {
      const text = await requests.yaml(of, options);
      keep(of, { before: text, text, hidden: of.type === SECRETS && !options.revealSecret });
    } catch (error) {
      keep(of, { ...EMPTY, problem: toProblem(error) });
    }
  };
  return {
    type: signal("v1/pods"),
    namespace: signal(""),
    edited,
    draft,
    busy,
    open(next) {
      edited.value = next;
      const known = next && drafts.get(getEditedId(next));
      const isChanged = known !== undefined && known.text !== known.before;
      draft.value = isChanged ? known : undefined;
      if (next && !isChanged) void load(next, { revealSecret: false });
    },
    write(text) {
      const of = edited.peek();
      const current = draft.peek();
      if (of && current) keep(of, { ...current, text });
    },
    async reload(options) {
      const of = edited.peek();
      if (of) await load(of, options);
    },
    async apply() {
      const of = edited.peek();
      const sent = draft.peek();
      if (!of || !sent || sent.hidden || busy.peek()) return;
      busy.value = true;
      notify();
      try {
        const { before, text } = sent;
        notify(await (of === "new" ? requests.apply(text) : requests.edit({ before, text })));
        if (of === "new") {
          keep(of, { ...EMPTY, before: text, text });
        } else {
          await load(of, { revealSecret: of.type === SECRETS });
        }
      } catch (error) {
        keep(of, { ...sent, problem: toProblem(error) });
      } finally {
        busy.value = false;
      }
    },
    takeMerged() {
      const of = edited.peek();
      const merged = draft.peek()?.problem?.merged;
      if (of && merged) keep(of, { ...merged, hidden: false });
    },
  };
}

const toProblem = (error: unknown): Problem =>
  error instanceof RejectedError ? error.problem : { message: (error as Error).message };
