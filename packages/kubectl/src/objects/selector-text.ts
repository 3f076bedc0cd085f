import { type LabelSelector, labelSelectorMatcher } from "@flotilla/api";

/** Formats a selector as "app=web,tier in (a,b)", or "<none>". */
export const selectorText = (selector: LabelSelector | undefined): string =>
  selector === undefined ? "<none>" : String(labelSelectorMatcher(selector)) || "<none>";
