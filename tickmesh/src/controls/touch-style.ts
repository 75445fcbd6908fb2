/**
 * How the touch controls look. The page's own style can set `--tickmesh-controls`, their colour, and move them with
 * `--tickmesh-controls-margin`. Buttons lie around the circle in the corner, which is the first button or the right stick.
 */
export const TOUCH_STYLE = `
:host {
  position: absolute;
  inset: 0;
  z-index: 10;
  overflow: hidden;
  pointer-events: none;
  --colour: var(--tickmesh-controls, #fff);
  --stick: clamp(104px, 30vmin, 144px);
  --button: clamp(58px, 16vmin, 72px);
  --corner: calc(var(--button) * 1.25);
  --gap: var(--tickmesh-controls-margin, clamp(16px, 5vmin, 32px));
  --left: calc(var(--gap) + env(safe-area-inset-left, 0px));
  --right: calc(var(--gap) + env(safe-area-inset-right, 0px));
  --bottom: calc(var(--gap) + env(safe-area-inset-bottom, 0px));
}
:host([data-page]) { position: fixed; }
:host([data-both]) { --corner: var(--stick); }
:host([hidden]) { display: none; }
.stick, button {
  position: absolute;
  box-sizing: border-box;
  border: 2px solid color-mix(in srgb, var(--colour) 65%, transparent);
  border-radius: 50%;
  background: color-mix(in srgb, var(--colour) 16%, transparent);
  box-shadow: 0 0 0 1px rgb(0 0 0 / 0.25), inset 0 0 0 1px rgb(0 0 0 / 0.15);
  user-select: none;
  -webkit-user-select: none;
  -webkit-touch-callout: none;
  -webkit-tap-highlight-color: transparent;
}
.stick {
  bottom: var(--bottom);
  width: var(--stick);
  height: var(--stick);
  opacity: 0.7;
}
.stick.left { left: var(--left); }
.stick.right { right: var(--right); }
.stick.held { opacity: 1; }
.stick i {
  position: absolute;
  inset: 27%;
  border-radius: 50%;
  background: color-mix(in srgb, var(--colour) 70%, transparent);
  box-shadow: 0 1px 4px rgb(0 0 0 / 0.35);
}
button {
  --size: var(--button);
  --out: calc(var(--corner) / 2 + var(--button) / 2 + 18px + var(--ring) * (var(--button) + 14px));
  right: calc(var(--right) + var(--corner) / 2 - var(--size) / 2 - cos(var(--angle)) * var(--out));
  bottom: calc(var(--bottom) + var(--corner) / 2 - var(--size) / 2 + sin(var(--angle)) * var(--out));
  width: var(--size);
  height: var(--size);
  margin: 0;
  padding: 0;
  overflow: hidden;
  color: var(--colour);
  font: 700 min(14px, calc(var(--size) * 1.25 / var(--letters))) / 1.1 system-ui, sans-serif;
  text-shadow: 0 0 2px #000, 0 0 3px #000, 0 1px 2px #000;
  pointer-events: auto;
  touch-action: none;
}
button.corner {
  --angle: 0deg;
  --size: var(--corner);
  --out: 0px;
}
button.held { background: color-mix(in srgb, var(--colour) 50%, transparent); }
`
