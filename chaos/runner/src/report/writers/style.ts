/**
 * The styles of what the dashboard shows too: the headline, its figures, the timeline and the
 * operations. There they are in a shadow root, whose Content-Security-Policy forbids `style`
 * attributes. So these parts place everything with classes and SVG attributes.
 */
export const VIEW_STYLE = `
:root,:host{--good:light-dark(#1f7a4a,#58c08a);--bad:light-dark(#c4213c,#ff7085);--doubt:light-dark(#9a6200,#e8b04b);--unknown:light-dark(#7443c4,#b99bf5);--a:light-dark(#2159b0,#86b3f7);--b:light-dark(#0d7280,#5cc6d4);--text:light-dark(#191e24,#e8ebee);--soft:light-dark(#59636e,#9fa9b4);--line:light-dark(#dde2e8,#323941);--card:light-dark(#f5f7f9,#1b2026);--page:light-dark(#fff,#12161a);--mono:ui-monospace,"SF Mono",Menlo,Consolas,"DejaVu Sans Mono",monospace}
*{box-sizing:border-box}.view{container-type:inline-size;color:var(--text)}.soft{color:var(--soft)}p{margin:.5em 0}ul{margin:.5em 0;padding-left:1.2em}li{overflow-wrap:anywhere}
.passed{--tone:var(--good)}.failed{--tone:var(--bad)}.inconclusive,.aborted{--tone:var(--doubt)}
h1{margin:.5em 0 .3em;font-size:1.9em;line-height:1.2;letter-spacing:-.015em;overflow-wrap:anywhere}h1.long{font-size:1.35em}.sentence::first-letter{text-transform:uppercase}h3{margin:1.5em 0 .4em;font-size:1em;overflow-wrap:anywhere}
.reasons{padding:0;list-style:none}.reasons li{margin:.35em 0;padding-left:.7em;border-left:3px solid var(--tone)}
.cards{display:grid;grid-template-columns:repeat(auto-fit,minmax(9.5em,1fr));gap:.6em;margin:1.2em 0}.cards:empty{display:none}.card{padding:.7em .9em;border-radius:.5em;background:var(--card)}.card span,.card small{display:block;font-size:.82em;color:var(--soft)}.card b{display:block;font-size:1.65em;line-height:1.25;font-variant-numeric:tabular-nums}.card.over b{color:var(--bad)}
.chart{--label:15em;position:relative;margin:.8em 0 .4em;font-size:13px;line-height:1.3}.chart svg{display:block}.lane{position:relative;display:grid;grid-template-columns:var(--label) minmax(0,1fr);align-items:center;padding:2px 0}.lane>svg{width:100%}
.lane>div{display:flex;gap:.6em;padding-right:1em;min-width:0}.lane>div>span{flex:1;overflow:hidden;text-overflow:ellipsis;white-space:nowrap}.lane small{max-width:65%;overflow:hidden;text-overflow:ellipsis;font-size:1em;font-variant-numeric:tabular-nums;color:var(--soft);white-space:nowrap}.lane.bad>div,.lane.bad small{color:var(--bad);font-weight:600}
.group{position:relative;padding:5px 0;border-top:1px solid var(--line)}.group>b{display:block;padding:1px 0 2px}.group>b small{font-size:1em;font-weight:400;color:var(--soft)}
.backdrop{position:absolute;top:0;left:var(--label);width:calc(100% - var(--label));height:calc(100% - 21px)}.backdrop line,.guide{stroke:var(--line)}.backdrop g{fill:var(--text);opacity:.06}.backdrop .start{stroke:var(--soft);stroke-dasharray:3 3}
.chart text{fill:var(--text);font-size:12px}.chart text.dim{paint-order:stroke;stroke:var(--page);stroke-width:3px;fill:var(--soft);font-size:11px}.chart text.inverse{fill:var(--page);font-weight:600}.chart text.strong{font-weight:600}
.fill-good{fill:var(--good)}.fill-bad{fill:var(--bad)}.fill-doubt{fill:light-dark(#e0960f,var(--doubt))}.fill-unknown{fill:var(--unknown)}.fill-a{fill:var(--a)}.fill-b{fill:var(--b)}.fill-soft{fill:var(--soft)}.fill-text{fill:var(--text)}
.events{display:grid;grid-template-columns:max-content max-content minmax(0,1fr);gap:.15em .8em;margin:.8em 0;font-size:.875em}.events>*{overflow-wrap:anywhere}.events>:not(:nth-child(3n)){text-align:right;font-variant-numeric:tabular-nums;color:var(--soft)}.caption{font-size:.82em;color:var(--soft)}
.wide{overflow-x:auto}table{border-collapse:collapse;font-size:.875em;font-variant-numeric:tabular-nums}th,td{padding:.3em 1.2em .3em 0;text-align:left;vertical-align:top;border-bottom:1px solid var(--line)}th{font-weight:500;color:var(--soft);white-space:nowrap}.wide table{white-space:nowrap}.operations{width:100%}.operations .culprit{color:var(--bad);font-weight:600}
@container (max-width:40em){h1{font-size:1.4em}h1.long{font-size:1.15em}.cards{grid-template-columns:repeat(auto-fit,minmax(8.5em,1fr))}}
@container (max-width:34em){.chart{--label:0px}.lane{display:block}.lane>div{padding:0}.lane>div>span{flex:0 1 auto}.chart .minor,.operations tr>:is(:nth-child(1),:nth-child(3)):not([colspan]){display:none}}
:host .card{background:color-mix(in srgb,var(--soft) 12%,transparent)}:host h1{font-size:1.25em}:host .card b{font-size:1.3em}
`;

export const PAGE_STYLE = `${VIEW_STYLE}
:root{color-scheme:light dark}body{margin:0;background:var(--page);color:var(--text);font:16px/1.5 system-ui,sans-serif}main{max-width:66rem;margin:auto;padding:2rem 1.25rem 4rem}a{color:var(--a)}
h2{margin:2.6rem 0 .4rem;font-size:1.2rem}summary{cursor:pointer;overflow-wrap:anywhere}details{margin:.5rem 0}details>summary{font-size:.9rem;color:var(--a)}section>ul{font-size:.9rem}.lead{font-size:1.05rem;color:var(--soft)}
.masthead{display:flex;flex-wrap:wrap;gap:.2rem .8rem;align-items:center;font-size:.9rem}.masthead b{overflow-wrap:anywhere}.masthead time{margin-left:auto}.badge{padding:.15rem .6rem;border-radius:.3rem;color:var(--page);background:var(--tone);font-weight:700;letter-spacing:.04em}
.row{display:grid;grid-template-columns:13rem 1fr 13rem;gap:0 1rem;align-items:center;padding:.3rem 0;border-bottom:1px solid var(--line);font-size:.9rem}.row>:last-child{text-align:right;font-variant-numeric:tabular-nums}.exceeded{color:var(--bad)}
.track{position:relative;height:1.5rem;min-width:0}.track i{position:absolute;top:50%;width:.7rem;height:.7rem;margin:-.35rem;border-radius:50%;background:var(--a);opacity:.75}.track i.b{background:var(--b)}.track u{position:absolute;top:.15rem;bottom:.15rem;width:3px;margin-left:-1px;background:var(--a)}.track u.b{background:var(--b)}.track s{position:absolute;top:0;bottom:0;border-left:2px dashed var(--bad)}
.track em{position:absolute;bottom:0;transform:translateX(-50%);font-size:.75rem;font-style:normal;color:var(--soft);white-space:nowrap}
.ops .row{grid-template-columns:6rem 1fr 1fr}.ops .row>:last-child{text-align:left;overflow-wrap:anywhere}.ops .track i{border-radius:.3rem;height:.8rem;margin:-.4rem 0}.ops .stuck{color:var(--bad);font-weight:600}.ops .stuck i{background:var(--bad)}.ops .open i{border-radius:.3rem 0 0 .3rem;background:linear-gradient(90deg,var(--a),transparent)}
pre{margin:.5rem 0;padding:.8rem 1rem;border-radius:.5rem;background:var(--card);font:.82rem/1.5 var(--mono);white-space:pre-wrap;overflow-wrap:anywhere}
dl{display:grid;grid-template-columns:max-content minmax(0,1fr);gap:.3rem 1.5rem;margin:.6rem 0;font-size:.9rem}dt{color:var(--soft)}dd{margin:0;overflow-wrap:anywhere}
.errors{width:100%}.errors td{white-space:nowrap}.errors td:last-child{width:100%;white-space:normal;overflow-wrap:anywhere}
.run{margin:0;border-bottom:1px solid var(--line)}.run>summary{padding:.4rem 0;color:inherit}.run>summary b{color:var(--tone)}
.filters{display:flex;flex-wrap:wrap;gap:.2rem 1rem;margin:.6rem 0;font-size:.85rem}.filters label{cursor:pointer;overflow-wrap:anywhere}
.log{max-height:34rem;overflow:auto;border:1px solid var(--line);border-radius:.5rem;background:var(--card);font:.75rem/1.5 var(--mono)}.log>div{display:grid;grid-template-columns:9ch min(24ch,25%) minmax(0,1fr);gap:0 2ch;padding:0 .6rem;overflow-wrap:anywhere}.log time{text-align:right;color:var(--soft)}.log b{font-weight:400;color:var(--source,var(--soft))}.log span{white-space:pre-wrap}
.log .event span{font-style:italic}.log .warning span{font-style:italic;color:var(--doubt)}.log>.mark{padding-block:.2rem;background:var(--line);font-weight:700}.log .mark>*{color:var(--text)}.log .mark.bad>*{color:var(--bad)}
${["a", "b", "unknown", "good", "doubt", "text", "a", "b", "unknown", "good", "doubt", "text"]
  .map(
    (color, i) =>
      `.s${i}{--source:var(--${color});accent-color:var(--source)}.logs:has(input.s${i}:not(:checked)) .log>.s${i}{display:none}`,
  )
  .join("")}
@media(max-width:40rem){main{padding:1.25rem 1rem 3rem}.masthead time{margin:0}.row{grid-template-columns:1fr auto}.row .track{grid-column:1/3;grid-row:2;margin:0 1rem}.ops .row{grid-template-columns:1fr}.ops .row .track{grid-column:1;grid-row:auto}dl{display:block}dd{margin-bottom:.5rem}.log>div{grid-template-columns:max-content 1fr;padding-block:.15rem}.log span{grid-column:1/3}}
@media print{.log{max-height:none}.chart,.card{break-inside:avoid;print-color-adjust:exact}}
`;

/** The number of sources in a log that have a color and a filter. */
export const MAX_LOG_SOURCES = 12;
