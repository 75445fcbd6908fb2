/** How the scrubber looks. The page's own style can move it: `tickmesh-scrubber { top: 8px; bottom: auto }`. */
export const SCRUBBER_STYLE = `
:host {
  position: fixed;
  inset: auto 12px 12px;
  z-index: 2147483000;
  display: flex;
  flex-wrap: wrap;
  gap: 4px 12px;
  align-items: center;
  padding: 8px 12px;
  border-radius: 12px;
  background: rgb(12 17 32 / 0.88);
  color: #e6ebf5;
  font: 600 13px/1.35 system-ui, sans-serif;
  text-shadow: none;
  user-select: none;
  -webkit-user-select: none;
  pointer-events: auto;
  cursor: default;
}
:host(.small) { left: auto; padding: 4px; }
:host(.small) > :not(.fold), [hidden], .status:empty { display: none !important; }
button, select { padding: 4px 7px; border: 0; border-radius: 6px; background: none; color: #a9b4cc; font: inherit; cursor: pointer; }
button:hover { color: #fff; }
select, .skip { max-width: 14em; background: #27304a; color: #fff; }
/* Above the bar, so that the track keeps its width while the viewer drags. */
.skip { position: absolute; right: 0; bottom: calc(100% + 6px); }
.play { display: grid; place-items: center; width: 34px; height: 34px; border-radius: 50%; background: #5eead4; }
.play::before { content: ''; width: 12px; height: 14px; background: #06201c; clip-path: polygon(10% 0, 100% 50%, 10% 100%); }
.play.playing::before { clip-path: none; background: linear-gradient(90deg, #06201c 35%, #0000 0 65%, #06201c 0); }
.time { font-variant-numeric: tabular-nums; }
.speeds { display: flex; }
.speeds .chosen { background: rgb(94 234 212 / 0.18); color: #5eead4; }
.status { flex-basis: 100%; order: 2; color: #a9b4cc; font-weight: 400; overflow-wrap: anywhere; user-select: text; }
.status.failed { color: #ffb3c0; }
.track { position: relative; flex: 1; min-width: 120px; height: 30px; cursor: pointer; touch-action: none; }
.track::before, .track > * { position: absolute; top: 12px; left: 0; height: 6px; border-radius: 3px; }
.track::before { content: ''; right: 0; background: #39425f; }
.past { background: #5eead4; }
.rest { background: repeating-linear-gradient(120deg, #0c1120 0 3px, #0000 0 6px); }
.bad { right: 0; background: #c2334d; }
.track > .mark { top: 2px; width: 3px; height: 8px; border-radius: 1px; background: #fff; }
.track > .knob { z-index: 1; top: 8px; width: 14px; height: 14px; margin-left: -7px; border-radius: 50%; background: #fff; }
.track > .hint { top: -24px; height: auto; padding: 2px 7px; background: #0c1120; translate: -50%; pointer-events: none; }
@media (max-width: 700px) {
  :host { justify-content: space-between; }
  .track { order: 1; flex-basis: 100%; }
}
`
