// @ts-check
/** Form inputs for a value, chosen by its field type: a dropdown for an enumeration, a checkbox for a flag, and so on. */
import { button } from './controls.js'
import { html } from './lit-html.js'
import { text, visible } from './parts.js'
import { afterDraw, redraw } from './redraw.js'

/**
 * A declared field, or one inferred from a value. A list of single values has one part, named ''.
 * @typedef {{ kind: string, parts?: readonly { name: string, field: Field }[] | undefined }
 *   & Partial<Pick<import('@tickmesh/shared/internal').AnyField, 'names' | 'initial' | 'step'>>} Field
 */

/** The type of a value for which the game declares no field. @param {unknown} value @returns {Field} */
export function fieldLike(value) {
  if (value === undefined || value === null) return { kind: 'json' }
  if (Array.isArray(value)) return { kind: 'list', parts: [{ name: '', field: fieldLike(value[0]) }] }
  if (typeof value === 'object')
    return { kind: 'record', parts: Object.entries(value).map(([name, one]) => ({ name, field: fieldLike(one) })) }
  return { kind: typeof value === 'string' ? 'textField' : typeof value === 'boolean' ? 'bool' : 'float32' }
}

/** @param {Field} list @returns {Field} */
export function itemOf({ parts }) {
  return parts?.[0]?.name === '' ? parts[0].field : { kind: 'record', parts }
}

/** @param {Field} field @returns {NonNullable<Field['parts']>} */
function partsOf({ parts, names = [] }) {
  return parts ?? names.map((name) => ({ name, field: { kind: 'bool' } }))
}

/** @param {Field} field @returns {unknown} */
export function defaultOf(field) {
  const { kind, names, initial = 0, step = 1 } = field
  if (kind === 'record' || kind === 'flags')
    return Object.fromEntries(partsOf(field).map((part) => [part.name, defaultOf(part.field)]))
  /** @type {Record<string, unknown>} */
  const defaults = {
    list: [],
    textField: '',
    bool: initial === 1,
    enumeration: names?.[initial],
    float32: 0,
    json: undefined,
  }
  return kind in defaults ? defaults[kind] : initial * step
}

/** Call this after replacing an edited value. A plain redraw leaves typed text alone, so that polling never disturbs it. */
export function resetInputs() {
  afterDraw(() => {
    const inputs = /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll('.value'))
    for (const input of inputs) input.setCustomValidity('')
    inputs[0]?.form?.reset()
  })
  redraw()
}

/**
 * Inputs that edit `holder[key]` in place. The server checks the result.
 * @param {string} label @param {Field} field @param {object} holder @param {string | number} key
 * @returns {unknown}
 */
export function valueInput(label, field, holder, key) {
  const value = Reflect.get(holder, key)
  const { kind, names = [] } = field
  if (kind === 'list' && Array.isArray(value)) return listInput(label, itemOf(field), value)
  if ((kind === 'record' || kind === 'flags') && value instanceof Object)
    return partsOf(field).map((part) => valueInput(part.name, part.field, value, part.name))
  /** @type {(read: (input: HTMLInputElement) => unknown) => (event: { target: HTMLInputElement }) => void} */
  const store = (read) => (event) => Reflect.set(holder, key, read(event.target))
  const labelled = (/** @type {unknown} */ input) => html`<label>${text(label)} ${input}</label>`
  if (kind === 'bool')
    return labelled(
      html`<input class="value" type="checkbox" ?checked=${value} @input=${store((one) => one.checked)} />`,
    )
  if (kind === 'textField')
    return labelled(html`<input class="value" value=${value} @input=${store((one) => one.value)} />`)
  if (kind === 'enumeration')
    return labelled(html`<select class="value" @input=${store((one) => one.value)}><option hidden></option>
      ${names.map((name) => html`<option value=${name} ?selected=${name === value}>${visible(name)}</option>`)}</select>`)
  if (kind !== 'json' && typeof value === 'number')
    return labelled(
      html`<input class="value" type="number" step="any" required value=${value} @input=${store((one) => one.valueAsNumber)} />`,
    )
  return labelled(
    html`<input class="value mono" required placeholder="JSON" value=${JSON.stringify(value)} @input=${store(readJson)} />`,
  )
}

/** @param {string} label @param {Field} item @param {unknown[]} items */
function listInput(label, item, items) {
  const splice = (/** @type {number} */ at, /** @type {unknown[]} */ added) => () => {
    items.splice(at, 1, ...added)
    resetInputs()
  }
  const rows = items.map(
    (_, at) =>
      html`<div class="row bottom">${valueInput(label, item, items, at)}${button('Remove', splice(at, []))}</div>`,
  )
  return html`<div class="stack">${rows}${button('Add item', splice(items.length, [defaultOf(item)]))}</div>`
}

/** Invalid JSON blocks the form. @param {HTMLInputElement} input */
function readJson(input) {
  try {
    input.setCustomValidity('')
    return JSON.parse(input.value)
  } catch {
    input.setCustomValidity('Enter valid JSON. Strings and keys need double quotes.')
  }
}
