export { executeGoTemplate } from "./execute.ts";
export { parseGoTemplate, type Template } from "./parse.ts";
