import type { Verdict } from "../../measure/verdict.ts";
import { escapeXml as e } from "./escape.ts";

export interface TestCase {
  name: string;
  /** JUnit calls "failed" a failure, and "inconclusive" or "aborted" an error. */
  verdict: Verdict;
  /** The short reason why the case didn't pass. Defaults to the verdict. */
  message?: string;
  /** The full reason why the case didn't pass. */
  details?: string | undefined;
  /** Text that is shown with any verdict. */
  output?: string | undefined;
  durationMs?: number;
}

function renderTestCase(suite: string, testCase: TestCase): string {
  const { name, verdict, message = verdict, details = "", output, durationMs } = testCase;
  const time = durationMs === undefined ? "" : ` time="${(durationMs / 1000).toFixed(3)}"`;

  let body = "";
  if (verdict !== "passed") {
    const tag = verdict === "failed" ? "failure" : "error";
    body += `<${tag} message="${e(message)}">${e(details)}</${tag}>`;
  }
  if (output) body += `<system-out>${e(output)}</system-out>`;
  return `<testcase classname="${e(suite)}" name="${e(name)}"${time}>${body}</testcase>`;
}

/** Renders a JUnit XML document with one test suite. */
export function renderJUnit(
  suite: string,
  cases: readonly TestCase[],
  properties: Record<string, string> = {},
): string {
  const passes = cases.filter(({ verdict }) => verdict === "passed").length;
  const failures = cases.filter(({ verdict }) => verdict === "failed").length;
  const errors = cases.length - passes - failures;

  const elements = cases.map((each) => renderTestCase(suite, each));
  const propertyTags = Object.entries(properties)
    .map(([name, value]) => `<property name="${e(name)}" value="${e(value)}"/>`)
    .join("");
  if (propertyTags) elements.unshift(`<properties>${propertyTags}</properties>`);

  return `<?xml version="1.0" encoding="UTF-8"?>
<testsuites>
  <testsuite name="${e(suite)}" tests="${cases.length}" failures="${failures}" errors="${errors}">
${elements.map((element) => `    ${element}`).join("\n")}
  </testsuite>
</testsuites>
`;
}
