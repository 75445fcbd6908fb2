/** Tells what the player does in the game from what they do in the rest of the page, such as a chat or a menu. */

const FIELDS = 'input, textarea, select, [contenteditable]:not([contenteditable="false"])'
const CLICKABLE = 'button, a[href], label, summary, dialog, [role="button"], [role="dialog"]'
/** Inputs of these types take no text. */
const WITHOUT_TEXT = /^(checkbox|radio|range|color|file|button|submit|reset|image)$/
const ARROWS = /^(Arrow|Page|Home$|End$)/

/** The innermost element of an event, also inside web components. */
export function targetOf(event: Event): Element | undefined {
  const [target] = event.composedPath()
  return target instanceof Element ? target : undefined
}

export function takesText(element: Element | undefined): boolean {
  if (element instanceof HTMLInputElement) return !element.readOnly && !WITHOUT_TEXT.test(element.type)
  if (element instanceof HTMLTextAreaElement) return !element.readOnly
  return element instanceof HTMLElement && (element.isContentEditable || element.matches('[role="textbox"]'))
}

/**
 * Whether a key is typed into a text field, or operates a control that the player has reached by keyboard. `clicked` is
 * the element that has the focus because it was clicked. The player does not mean that element when it goes on playing.
 */
export function isKeyOfPage(event: KeyboardEvent, clicked: Element | undefined): boolean {
  const target = targetOf(event)
  if (takesText(target)) return true
  if (target === undefined || target === clicked) return false
  if (event.code === 'Space' || event.code.endsWith('Enter'))
    return target.matches(
      'input, select, button, a[href], summary, [role="button"], [role="checkbox"], [role="switch"]',
    )
  return ARROWS.test(event.code) && target.matches('select, [type="range"], [type="radio"], [role="slider"]')
}

/** Whether a click or touch is for something in the page: a control, or a list that scrolls. */
export function isPointerOfPage(event: Event, game: Element): boolean {
  const target = targetOf(event)
  if (target === undefined) return false
  // The game itself may be in a dialog.
  if (target.closest(`${FIELDS}, ${CLICKABLE}`)?.contains(game) === false) return true
  for (let element: Element | null = target; element !== null && element !== game; element = element.parentElement) {
    if (element.scrollHeight > element.clientHeight && /auto|scroll/.test(getComputedStyle(element).overflowY)) {
      return element !== document.body && element !== document.documentElement
    }
  }
  return false
}

/** Takes the focus from a text field, which also closes the keyboard of a phone. */
export function leaveTextField(): void {
  const { activeElement } = document
  if (activeElement instanceof HTMLElement && activeElement.matches(FIELDS)) activeElement.blur()
}
