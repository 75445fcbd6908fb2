/** The question of `confirmLeave`. `confirm()` would stop the page until its connection is lost, and iframes may forbid it. */
import { addStyle } from '@tickmesh/client/internal'

export interface LeaveTexts {
  /** `'Leave the game? You lose your place in it.'` by default. */
  readonly question?: string
  /** The label of the button that keeps the seat; `'Stay'` by default. */
  readonly stay?: string
  /** The label of the other button; `'Leave'` by default. */
  readonly leave?: string
}

const STYLE = `
dialog {
  box-sizing: border-box;
  width: min(340px, 92vw);
  padding: 20px;
  border: 1px solid rgb(255 255 255 / 0.25);
  border-radius: 14px;
  background: #171d2b;
  color: #fff;
  font: 600 17px/1.35 system-ui, sans-serif;
  text-align: center;
  text-shadow: none;
  overflow-wrap: anywhere;
}
dialog::backdrop { background: rgb(0 0 0 / 0.6); }
p { margin: 0 0 18px; }
div { display: flex; gap: 12px; }
button {
  flex: 1;
  min-height: 44px;
  border: 1px solid #fff;
  border-radius: 9px;
  background: #fff;
  color: #111;
  font: inherit;
  cursor: pointer;
}
button + button { background: none; color: #fff; }
`

/** Resolves to true if the player wants to leave. Escape, a phone's back gesture and `signal` mean "stay". */
export function askToLeave(texts: LeaveTexts, signal: AbortSignal): Promise<boolean> {
  const { question = 'Leave the game? You lose your place in it.', stay = 'Stay', leave = 'Leave' } = texts
  const host = document.createElement('tickmesh-leave')
  const shadow = host.attachShadow({ mode: 'open' })
  addStyle(shadow, STYLE)
  const add = <Tag extends 'dialog' | 'p' | 'div' | 'button'>(parent: Node, tag: Tag, part: string, text = '') => {
    const element = parent.appendChild(document.createElement(tag))
    element.setAttribute('part', part)
    element.textContent = text
    return element
  }
  const dialog = add(shadow, 'dialog', 'dialog')
  dialog.setAttribute('aria-label', question)
  add(dialog, 'p', 'question', question)
  const buttons = add(dialog, 'div', 'buttons')
  // The first button gets the focus, so a player who is still pressing Space or Enter stays.
  add(buttons, 'button', 'stay', stay).onclick = () => dialog.close()
  add(buttons, 'button', 'leave', leave).onclick = () => dialog.close('leave')
  // The game must not take these for its controls.
  for (const type of ['keydown', 'pointerdown']) host.addEventListener(type, (event) => event.stopPropagation())
  // Not in the body, whose content may belong to the game or to a framework.
  document.documentElement.append(host)
  document.exitPointerLock?.()
  dialog.showModal()
  const cancel = () => dialog.close()
  signal.addEventListener('abort', cancel)
  return new Promise((resolve) => {
    dialog.onclose = () => {
      signal.removeEventListener('abort', cancel)
      host.remove()
      resolve(dialog.returnValue === 'leave')
    }
  })
}
