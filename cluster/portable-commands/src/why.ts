import { hasLength } from "@flotilla/base";
import type { CommandContext, CommandSession } from "@flotilla/cluster-client/command-context.ts";
import { DrillLockedError, UsageError } from "@flotilla/cluster-client/errors.ts";
import { resolveLanguage } from "@flotilla/cluster-client/language.ts";
import {
  type ExplainDeps,
  explainTarget,
  type Named,
} from "@flotilla/cluster-client/why/explain.ts";
import { explanationText, healthyMessage } from "@flotilla/cluster-client/why/print.ts";
import { toJson } from "@flotilla/cluster-client/why/to-json.ts";
import type { Command } from "commander";
import { common } from "./common.ts";

export interface WhyDeps {
  /** The locale of messages, such as "es_ES.UTF-8". */
  readonly locale: string | undefined;
  /** Returns whether a drill is open, whose causes the command would give away. */
  isLocked?(session: CommandSession): boolean;
  /** Runs `callback` with a connection to the API. */
  withApi<T>(session: CommandSession, callback: (deps: ExplainDeps) => Promise<T>): Promise<T>;
}

/** Adds `flotilla why`. */
export function whyCommand(
  program: Command,
  context: CommandContext,
  { locale, isLocked, withApi }: WhyDeps,
): void {
  common(program.command("why [object...]"))
    .summary("Explain the state of an object, or diagnose the cluster")
    .description(
      "Explains what an object is waiting for, why it is failing, where it runs and who modified it, with evidence.\nWithout an object, it reports problems in the whole cluster.",
    )
    .option(
      "-n, --namespace <namespace>",
      "the object's namespace (default: that of your kubectl context)",
    )
    .option("--language <language>", "en or es (default: from your locale)")
    .option("-v, --verbose", "also show field managers, and don't truncate the evidence")
    .action((args: string[], options) =>
      context.withCluster(options, async (session) => {
        if (isLocked?.(session)) throw new DrillLockedError();
        const language = resolveLanguage(options.language, locale);
        const named = parseObject(args);
        const { snapshot, found, warnings } = await withApi(session, (deps) =>
          explainTarget(deps, session, named, options.namespace),
        );

        if (session.settings.output === "json") {
          context.print(`${JSON.stringify(found.map(toJson), null, 2)}\n`);
          return;
        }

        for (const warning of warnings) context.print(`Warning: ${warning}\n`);
        const isHealthy =
          warnings.length === 0 && found.every(({ severity }) => severity === "fact");
        const rewrite = (command: string) => context.rewriteHints(`: ${command}`).slice(2);
        const text = explanationText(found, {
          language,
          nowMs: snapshot.nowMs,
          verbose: options.verbose === true,
          rewriteHints: rewrite,
        });
        context.print(
          `${text}${isHealthy ? `${text && "\n"}${healthyMessage(language, !named)}` : ""}`,
        );
      }),
    );
}

/**
 * Reads `pod/web-1` or `pod web-1`.
 * @throws UsageError
 */
function parseObject(args: readonly string[]): Named | undefined {
  if (args.length === 0) return undefined;
  const [kind, name, ...rest] = hasLength(args, 1) ? args[0].split("/") : args;
  if (!kind || !name || rest.length > 0) {
    throw new UsageError(`"${args.join(" ")}": specify one object, such as pod/web-1`);
  }
  return { kind, name };
}
