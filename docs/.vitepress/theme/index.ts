import "./style.css";

// The default theme with system fonts, so that the playground has less to cache for offline use.
export { default } from "vitepress/theme-without-fonts";
