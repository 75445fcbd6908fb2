// @ts-check
/** What an operator acts with: buttons, forms, the question before an action, and the report after it. */
import { call, may, messageOf, refresh } from './calls.js'
import { html, nothing } from './lit-html.js'
import { count, text } from './parts.js'
import { afterDraw, redraw } from './redraw.js'

/** @typedef {{ needs?: 'read' | 'change' | 'dev', danger?: boolean, disabled?: boolean }} ButtonOptions */

const REPORT_MS = 5_000
/** An action that takes longer says that it is under way. */
const SLOW_MS = 300

/** @type {{ message: unknown, style: 'good' | 'bad' } | undefined} */
let shownReport
/** @type {{ question: unknown, yes: string, answer: (isYes: boolean) => void } | undefined} */
let asked
let slowActions = 0

/**
 * Good news goes by itself. Bad news stays until it is closed or replaced.
 * @param {unknown} message
 * @param {'good' | 'bad'} style
 */
export function report(message, style) {
  const own = { message: typeof message === 'string' ? text(message) : message, style }
  shownReport = own
  if (style === 'good') setTimeout(() => shownReport === own && closeReport(), REPORT_MS)
  redraw()
}

function closeReport() {
  shownReport = undefined
  redraw()
}

/**
 * Calls an action, and reports `done` or the error. Resolves to undefined if the action failed.
 * @template Answer
 * @param {string} name
 * @param {object} args
 * @param {unknown} [done]
 * @returns {Promise<Answer | undefined>}
 */
export async function act(name, args, done) {
  closeReport()
  let isSlow = false
  const timer = setTimeout(() => {
    isSlow = true
    slowActions++
    redraw()
  }, SLOW_MS)
  try {
    /** @type {Answer} */
    const answer = await call(name, args)
    if (done !== undefined) report(done, 'good')
    return answer
  } catch (error) {
    report(messageOf(error), 'bad')
    return undefined
  } finally {
    clearTimeout(timer)
    if (isSlow) slowActions--
    redraw()
    refresh()
  }
}

/**
 * @param {unknown} question
 * @param {string} yes The label of the button that agrees.
 * @returns {Promise<boolean>}
 */
export function ask(question, yes) {
  return new Promise((answer) => {
    asked = { question, yes, answer }
    afterDraw(() => document.querySelector('dialog')?.showModal())
    redraw()
  })
}

/**
 * @param {unknown} label
 * @param {((event: Event) => unknown) | undefined} onClick Without it, the button submits its form.
 * @param {ButtonOptions} options
 */
export function button(label, onClick, { needs = 'read', danger = false, disabled = false } = {}) {
  if (needs === 'dev' && !may('dev')) return nothing
  return html`<button type=${onClick ? 'button' : 'submit'} class=${danger ? 'danger' : ''} @click=${onClick}
    ?disabled=${disabled || !may(needs)} title=${may(needs) ? nothing : 'Your token is read-only.'}>${label}</button>`
}

/**
 * @param {unknown} label
 * @param {unknown} fields
 * @param {(values: Record<string, string>, element: HTMLFormElement) => unknown} onSubmit
 * @param {ButtonOptions} options
 */
export function form(label, fields, onSubmit, options = {}) {
  const { needs = 'read' } = options
  if (needs === 'dev' && !may('dev')) return nothing
  const submit = (/** @type {SubmitEvent & { target: HTMLFormElement }} */ event) => {
    event.preventDefault()
    const values = [...new FormData(event.target)].map(([name, value]) => [name, String(value)])
    onSubmit(Object.fromEntries(values), event.target)
  }
  return html`<form @submit=${submit} autocomplete="off">
    <fieldset class="row" ?disabled=${!may(needs)}>${fields}${button(label, undefined, options)}</fieldset>
  </form>`
}

/**
 * Says which part of a list is shown, with the buttons for the other parts.
 * @param {{ count: number, pageSize: number }} list
 * @param {number} skip
 * @param {(skip: number) => void} turnTo
 */
export function pager({ count: all, pageSize }, skip, turnTo) {
  if (skip === 0 && all <= pageSize) return nothing
  const turn = (/** @type {number} */ to) => () => {
    turnTo(Math.max(0, to))
    redraw()
  }
  const end = Math.min(all, skip + pageSize)
  return html`<p class="row">${button('Previous', turn(skip - pageSize), { disabled: skip === 0 })}
    ${button('Next', turn(end), { disabled: end >= all })}
    <span class="dim">${skip < end ? `${count(skip + 1)} to ${count(end)} of ` : ''}${count(all)}</span></p>`
}

/**
 * @param {string} fileName
 * @param {BlobPart} data
 */
export function download(fileName, data, type = 'application/octet-stream') {
  const href = URL.createObjectURL(new Blob([data], { type }))
  Object.assign(document.createElement('a'), { href, download: fileName }).click()
  setTimeout(() => URL.revokeObjectURL(href), 60_000)
}

/** The dialog and the report, which lie above each tab. */
export function overlays() {
  const answer = (/** @type {{ target: HTMLDialogElement }} */ { target }) => {
    asked?.answer(target.returnValue === 'yes')
    // Escape closes the dialog without a value, and must not repeat this answer.
    target.returnValue = ''
  }
  const cancel = () => document.querySelector('dialog')?.close()
  const progress = slowActions > 0 ? html`<p><progress></progress> Waiting for the server …</p>` : undefined
  return html`
    <dialog @close=${answer} aria-labelledby="question">
      <form method="dialog">
        <div id="question">${asked?.question}</div>
        <div class="row">
          <button type="button" autofocus @click=${cancel}>Cancel</button><button value="yes" class="danger">${asked?.yes}</button>
        </div>
      </form>
    </dialog>
    <div id="report" role="status">${
      shownReport === undefined
        ? progress
        : html`<p class=${shownReport.style}>${shownReport.message}</p><button @click=${closeReport} aria-label="Hide this message">×</button>`
    }</div>`
}
