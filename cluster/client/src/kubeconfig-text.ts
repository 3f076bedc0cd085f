import { isDeepStrictEqual } from "node:util";
import { YamlEditor } from "./yaml-editor.ts";

const KINDS = ["cluster", "user", "context"] as const;
type Kind = (typeof KINDS)[number];
type Entry = Record<string, unknown>;

/** The name of the extension that marks the contexts of Flotilla's clusters. */
const EXTENSION = "flotilla";

/** What Flotilla records in a context, so that it is written together with the change itself. */
export interface ContextRecord {
  /** The state directory of the cluster that owns the context. */
  stateDir: string;
  /** The file's current context before Flotilla selected this one. Empty if it had none. */
  previousContext: string;
}

const isEntry = (value: unknown): value is Entry => typeof value === "object" && value !== null;
const toText = (value: unknown): string => (typeof value === "string" ? value : "");
const isNamed = (item: unknown, name: string): item is Entry =>
  isEntry(item) && item["name"] === name;

/**
 * The text of one kubeconfig file. A change affects only the entry that it names. Other entries may
 * have any shape, including null. Methods throw if the text can't be changed safely.
 */
export class KubeconfigText {
  private readonly editor: YamlEditor;

  /**
   * Parses the text of a kubeconfig file.
   * @throws Error if the text isn't a kubeconfig
   */
  constructor(text: string) {
    this.editor = new YamlEditor(text);
    const kind = this.editor.fields["kind"];
    if (kind && kind !== "Config") throw new Error('its kind is not "Config"');
    for (const each of KINDS) this.editor.getList(`${each}s`);
  }

  get text(): string {
    return this.editor.text;
  }

  /** Returns the name of the current context, or "" if the file selects none. */
  get currentContext(): string {
    return toText(this.editor.fields["current-context"]);
  }

  /** Returns the names of the contexts that have a `ContextRecord`. */
  get recordedContexts(): string[] {
    const items = this.editor.getList("contexts").filter(isEntry);
    return items.map((item) => toText(item["name"])).filter((name) => this.getRecord(name));
  }

  selectContext(name: string): void {
    this.editor.setString("current-context", name);
  }

  /** Returns the settings of a cluster, a user or a context, or undefined if there is none. */
  get(kind: Kind, name: string): Entry | undefined {
    const item = this.editor.getList(`${kind}s`).find((each) => isNamed(each, name));
    if (!item) return undefined;
    return isEntry(item[kind]) ? item[kind] : {};
  }

  /** Returns whether there is a cluster, a user or a context of this name. */
  has(name: string): boolean {
    return KINDS.some((kind) => this.get(kind, name));
  }

  set(kind: Kind, name: string, settings: Entry): void {
    if (isDeepStrictEqual(this.get(kind, name), settings)) return;
    if (Object.keys(this.editor.fields).length === 0) {
      this.editor.setString("apiVersion", "v1");
      this.editor.setString("kind", "Config");
    }
    this.removeEntry(kind, name);
    this.editor.append(`${kind}s`, { name, [kind]: settings });
  }

  /** Removes the cluster, the user and the context of this name. */
  remove(name: string): void {
    for (const kind of KINDS) this.removeEntry(kind, name);
  }

  getRecord(context: string): ContextRecord | undefined {
    const record = this.getExtensions(context).find((item) => isNamed(item, EXTENSION));
    const fields = record?.["extension"];
    if (!isEntry(fields)) return undefined;
    return {
      stateDir: toText(fields["stateDir"]),
      previousContext: toText(fields["previousContext"]),
    };
  }

  setRecord(context: string, record: ContextRecord): void {
    const others = this.getExtensions(context).filter((item) => !isNamed(item, EXTENSION));
    const extensions = [...others, { name: EXTENSION, extension: record }];
    this.set("context", context, { ...this.get("context", context), extensions });
  }

  /**
   * Returns the text as it would be after a context was added, selected and removed. That leaves
   * traces, such as `users:` in place of `users: []`. Two texts with the same result differ by
   * nothing but those traces.
   */
  withTraces(): string {
    const copy = new KubeconfigText(this.text);
    const name = "flotilla-";
    for (const kind of KINDS) copy.set(kind, name, {});
    copy.selectContext(name);
    copy.remove(name);
    copy.selectContext(this.currentContext);
    return copy.text;
  }

  private getExtensions(context: string): unknown[] {
    const extensions = this.get("context", context)?.["extensions"];
    return Array.isArray(extensions) ? extensions : [];
  }

  private removeEntry(kind: Kind, name: string): void {
    for (;;) {
      const index = this.editor.getList(`${kind}s`).findIndex((item) => isNamed(item, name));
      if (index === -1) return;
      this.editor.remove(`${kind}s`, index);
    }
  }
}
