// The part of systemd's units that kubeadm's documentation uses: ExecStart, Environment,
// EnvironmentFile and ConditionPathExists, with drop-ins. See systemd.unit(5), systemd.service(5)
// and systemd.exec(5).

/** The directories with unit files, from the highest precedence to the lowest. */
const UNIT_DIRECTORIES = ["/etc/systemd/system", "/usr/lib/systemd/system"];

/**
 * Matches the settings that need no implementation, because they only describe a unit or ask for
 * what the agent does anyway.
 */
const IMPLIED = /^(Description=|Documentation=|WantedBy=|Restart=always$)/;

/** Reads the node's files. Both methods return undefined if the path is missing or unreadable. */
export interface UnitFiles {
  read(path: string): string | undefined;
  list(directory: string): string[] | undefined;
}

export interface Unit {
  /** The unit file, and then its drop-ins in the order in which they apply. */
  files: { path: string; text: string }[];
  execStart: string[];
  environment: Record<string, string>;
  /** The paths from EnvironmentFile=. If one starts with "-", the file may be missing. */
  environmentFiles: string[];
  /** The files that must exist for the unit to start. */
  conditionPaths: string[];
  /** A warning for each unsupported setting. */
  problems: string[];
}

/**
 * Reads a service's unit file and its drop-ins.
 * @param name the service's name, such as "kubelet"
 */
export function loadUnit(name: string, { read, list }: UnitFiles): Unit {
  const main = UNIT_DIRECTORIES.map((directory) => `${directory}/${name}.service`);
  const dropIns = new Map(
    main
      .toReversed()
      .flatMap((path) =>
        (list(`${path}.d`) ?? [])
          .filter((file) => file.endsWith(".conf"))
          .map((file) => [file, `${path}.d/${file}`] as const),
      ),
  );
  const paths = [
    ...main.filter((path) => read(path) !== undefined).slice(0, 1),
    ...[...dropIns].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, path]) => path),
  ];

  const files = paths.map((path) => ({ path, text: read(path) ?? "" }));
  const unit: Unit = {
    files,
    execStart: [],
    environment: {},
    environmentFiles: [],
    conditionPaths: [],
    problems: [],
  };
  for (const { path, text } of files) {
    for (const line of readLines(text).filter((each) => !each.startsWith("["))) {
      if (!applySetting(unit, line) && !IMPLIED.test(line)) {
        unit.problems.push(`${path}: this node doesn't support ${line}, ignoring.`);
      }
    }
  }
  return unit;
}

/**
 * Applies one line of a unit file. An empty value resets its setting. Returns false if the setting
 * isn't supported.
 */
function applySetting(unit: Unit, line: string): boolean {
  const [key, value] = splitAssignment(line);
  switch (key) {
    case "ExecStart":
      unit.execStart = value ? [...unit.execStart, value] : [];
      return true;
    case "EnvironmentFile":
      unit.environmentFiles = value ? [...unit.environmentFiles, value] : [];
      return true;
    case "ConditionPathExists":
      if (value.startsWith("!") || value.startsWith("|")) return false;
      unit.conditionPaths = value ? [...unit.conditionPaths, value] : [];
      return true;
    case "Environment":
      unit.environment = value
        ? { ...unit.environment, ...Object.fromEntries(splitWords(value).map(splitAssignment)) }
        : {};
      return true;
    default:
      return false;
  }
}

/**
 * Returns a unit's command line and variables. Its environment files are read now.
 * @throws Error with systemd's message if the unit can't start
 */
export function resolveCommand(
  unit: Unit,
  { read }: Pick<UnitFiles, "read">,
): { argv: string[]; env: Record<string, string> } {
  const [command, ...more] = unit.execStart;
  if (!command) throw new Error("Service has no ExecStart= setting. Refusing.");
  if (more.length > 0) throw new Error("Service has more than one ExecStart= setting. Refusing.");

  const env = { ...unit.environment };
  for (const file of unit.environmentFiles) {
    const text = read(file.replace(/^-/, ""));
    if (text === undefined && !file.startsWith("-")) {
      throw new Error(`Failed to load environment files: ${file}: No such file or directory`);
    }
    Object.assign(env, parseEnvironmentFile(text ?? ""));
  }

  // $NAME on its own stands for any number of words, and ${NAME} for a part of one.
  const argv = splitWords(command).flatMap((word) =>
    /^\$\w+$/.test(word)
      ? splitWords(env[word.slice(1)] ?? "")
      : word.replaceAll(/\$\{(\w+)\}/g, (_, name: string) => env[name] ?? ""),
  );
  return { argv, env };
}

export function parseEnvironmentFile(text: string): Record<string, string> {
  const unquote = (value: string) =>
    /^(["']).*\1$/.test(value) ? (splitWords(value)[0] ?? "") : value;
  return Object.fromEntries(
    readLines(text)
      .map(splitAssignment)
      .map(([name, value]) => [name, unquote(value)]),
  );
}

/** Splits at white space. Quotes and backslashes keep a word together. */
export const splitWords = (text: string): string[] =>
  (text.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|[^\s"'\\])+/g) ?? []).map((word) =>
    word.replaceAll(
      /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/g,
      (_, double?: string, single?: string, escaped?: string) =>
        double?.replaceAll(/\\(.)/g, "$1") ?? single ?? escaped ?? "",
    ),
  );

/** Joins continued lines, and drops comments. */
const readLines = (text: string): string[] =>
  text
    .replaceAll(/^\s*[#;].*$/gm, "")
    .replaceAll("\\\n", " ")
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "");

function splitAssignment(text: string): [name: string, value: string] {
  const [name = "", ...value] = text.split("=");
  return [name.trim(), value.join("=").trim()];
}
