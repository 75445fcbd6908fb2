/**
 * How the status line looks. The page's own style can move it: `tickmesh-status { top: auto; bottom: 10% }`. With the
 * class `soon`, short waits stay unnoticed. On a phone, the line is lower, because a HUD fills the top from side to side.
 * A comment within the string would be part of every build.
 */
export const STATUS_STYLE = `
:host {
  position: fixed;
  top: 12%;
  left: 50%;
  z-index: 1000;
  display: flex;
  gap: 12px;
  align-items: center;
  box-sizing: border-box;
  width: max-content;
  max-width: 92vw;
  padding: 10px 16px;
  border-radius: 10px;
  background: rgb(15 20 30 / 0.88);
  color: #fff;
  font: 600 16px/1.35 system-ui, sans-serif;
  text-shadow: none;
  white-space: pre-line;
  overflow-wrap: anywhere;
  translate: -50%;
  pointer-events: none;
}
@media (max-width: 600px) { :host { top: 25%; } }
:host([hidden]), [hidden] { display: none; }
:host(.soon) { animation: appear 0.2s 0.5s backwards; }
:host(.briefly) { animation: appear 0.5s 8s reverse forwards; }
button {
  padding: 6px 14px;
  border: 0;
  border-radius: 7px;
  background: #fff;
  color: #111;
  font: inherit;
  white-space: nowrap;
  cursor: pointer;
  pointer-events: auto;
}
@keyframes appear { from { opacity: 0; } }
`
