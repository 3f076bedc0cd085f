import { escapeXml as e } from "./escape.ts";

/** A self-contained, responsive page with light and dark themes. */
export const page = (title: string, body: string): string => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<title>${e(title)}</title>
<style>${STYLE}</style>
<main>
${body}
</main>
</html>
`;

export const list = (items: readonly string[]): string =>
  items.length > 0 ? `<ul>${items.map((item) => `<li>${e(item)}</li>`).join("")}</ul>` : "";

const STYLE = `
:root{color-scheme:light dark;--good:light-dark(#1f7a3f,#5cc481);--bad:light-dark(#b8243f,#ff7b8e);--doubt:light-dark(#8f5b00,#e0a84a);--a:light-dark(#2456a6,#8ab4f8);--b:light-dark(#a8480a,#f5a25d);--text:light-dark(#1c2024,#e8eaed);--soft:light-dark(#5c656e,#a2abb4);--line:light-dark(#dfe3e8,#343a41);--card:light-dark(#f6f7f9,#1d2126);--page:light-dark(#fff,#14171a)}
*{box-sizing:border-box}body{margin:0;background:var(--page);color:var(--text);font:16px/1.5 system-ui,sans-serif}main{max-width:64rem;margin:auto;padding:2rem 1.25rem 4rem}
h1{margin:.2rem 0;font-size:2rem;line-height:1.2;overflow-wrap:anywhere}h2{margin:3rem 0 .5rem;font-size:1.3rem}h3{margin:1.5rem 0 .3rem;font-size:1rem}p{margin:.5rem 0}ul{margin:.5rem 0;padding-left:1.2rem}li{overflow-wrap:anywhere}
.soft{color:var(--soft)}.badge{display:inline-block;padding:.15rem .8rem;border-radius:2rem;color:var(--page);background:var(--doubt);font-weight:600;letter-spacing:.03em}.passed .badge{background:var(--good)}.failed .badge{background:var(--bad)}
.lead{font-size:1.15rem}.cards{display:grid;grid-template-columns:repeat(auto-fit,minmax(9.5rem,1fr));gap:.75rem;margin:1.5rem 0}
.card{background:var(--card);border-radius:.6rem;padding:.8rem 1rem}.card b{display:block;font-size:1.6rem;line-height:1.3;font-variant-numeric:tabular-nums}.card.over b{color:var(--bad)}.card small{color:var(--soft)}
.row{display:grid;grid-template-columns:10rem 1fr 9rem;gap:0 1rem;align-items:center;padding:.35rem 0;border-bottom:1px solid var(--line)}.row>:last-child{text-align:right;font-variant-numeric:tabular-nums}
.track{position:relative;height:1.5rem;min-width:0}.track i{position:absolute;top:50%;width:.7rem;height:.7rem;margin:-.35rem;border-radius:50%;background:var(--a);opacity:.75}.track i.b{background:var(--b)}.track u{position:absolute;top:.15rem;bottom:.15rem;width:3px;margin-left:-1px;background:var(--a)}.track u.b{background:var(--b)}.track s{position:absolute;top:0;bottom:0;border-left:2px dashed var(--bad)}
.track em{position:absolute;bottom:0;transform:translateX(-50%);font-size:.8rem;font-style:normal;color:var(--soft);white-space:nowrap}.track em:first-child{transform:none}.track em:last-child{transform:translateX(-100%)}
.lanes{position:relative;margin:.5rem 0 0;padding-top:1.4rem}.lane{display:grid;grid-template-columns:8rem 1fr;gap:1rem;align-items:center;margin:.25rem 0}.lane span{overflow:hidden;text-overflow:ellipsis;white-space:nowrap}
.lane svg{display:block;width:100%;height:1.7rem;background:var(--card)}.marks{position:absolute;inset:0 0 1.6rem 9rem;pointer-events:none}.marks i{position:absolute;top:1.2rem;bottom:0;border-left:1px solid var(--soft);opacity:.6}.marks b{position:absolute;top:0;transform:translateX(-50%);font-size:.75rem;color:var(--soft)}
.holders{position:relative;height:1.7rem;background:var(--card)}.holders span{position:absolute;top:0;bottom:0;text-indent:.4rem;font-size:.85rem;line-height:1.7rem;color:var(--page)}
.events{display:grid;grid-template-columns:max-content max-content 1fr;gap:.1rem .8rem;margin:1rem 0;font-size:.92rem}.events>:nth-child(3n+2){text-align:right;font-variant-numeric:tabular-nums}.events>:nth-child(3n){overflow-wrap:anywhere}
.ops .row{grid-template-columns:6rem 1fr 1fr}.ops .row>:last-child{text-align:left;font-size:.9rem;overflow-wrap:anywhere}.ops .track i{border-radius:.3rem;height:.8rem;margin:-.4rem 0}.ops .stuck{color:var(--bad);font-weight:600}.ops .stuck i{background:var(--bad)}.ops .open i{border-radius:.3rem 0 0 .3rem;background:linear-gradient(90deg,var(--a),transparent)}
.wide{overflow-x:auto}table{border-collapse:collapse;font-variant-numeric:tabular-nums}th,td{padding:.35rem 1rem .35rem 0;text-align:right;border-bottom:1px solid var(--line)}th{font-weight:600;color:var(--soft)}th:first-child,td:first-child{text-align:left}
.operations{font-size:.9rem;white-space:nowrap}.operations th,.operations td{text-align:left}
pre{white-space:pre-wrap;overflow-wrap:anywhere;padding:.8rem 1rem;border-radius:.6rem;background:var(--card)}summary{cursor:pointer}
@media(max-width:40rem){main{padding:1.25rem 1rem 3rem}.row{grid-template-columns:1fr auto}.row .track{grid-column:1/3;grid-row:2}.lane{grid-template-columns:1fr;gap:0}.marks{left:0}.ops .row{grid-template-columns:1fr}.ops .row .track{grid-column:1;grid-row:auto}}
`;
