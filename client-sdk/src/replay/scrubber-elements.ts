/** Builds the elements of the scrubber. All texts go in as text, because they come from a file. */
import { addStyle } from '../browser/add-style.ts'
import { SCRUBBER_STYLE } from './scrubber-style.ts'

export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  className: string,
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const made = Object.assign(document.createElement(tag), { className })
  made.append(...children)
  return made
}

/** A button that leaves the focus where it is, so that Space does not press it again. */
export function button(className: string, text: string, click: () => void): HTMLButtonElement {
  const made = element('button', className, text)
  made.addEventListener('click', click)
  made.addEventListener('mousedown', (event) => event.preventDefault())
  return made
}

export function setText(target: HTMLElement, text: string): void {
  if (target.textContent !== text) target.textContent = text
}

/** Adds a `<tickmesh-scrubber>` with these parts to the page. */
export function addBar(...parts: readonly HTMLElement[]): HTMLElement {
  const bar = document.createElement('tickmesh-scrubber')
  const shadow = bar.attachShadow({ mode: 'open' })
  addStyle(shadow, SCRUBBER_STYLE)
  shadow.append(...parts)
  // The game below must not take these for its own.
  for (const type of ['pointerdown', 'mousedown', 'touchstart', 'click', 'wheel'])
    bar.addEventListener(type, (event) => event.stopPropagation(), { passive: true })
  document.body.append(bar)
  return bar
}

/** Minutes and seconds, such as `3:07`, with the hours in front if there are any. */
export function clockText(seconds: number): string {
  const whole = Math.max(0, Math.floor(seconds))
  const minutes = Math.floor(whole / 60)
  const two = (value: number) => String(value % 60).padStart(2, '0')
  return `${minutes < 60 ? minutes : `${Math.floor(minutes / 60)}:${two(minutes)}`}:${two(whole)}`
}
