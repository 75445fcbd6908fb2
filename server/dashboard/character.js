// @ts-check
/** One character of an account: its data, the form that changes it, and its earlier saves. */
import { watch } from './calls.js'
import { act, ask, button, form, report } from './controls.js'
import { html, nothing } from './lit-html.js'
import { date, LOADING, panel, table, text } from './parts.js'
import { afterDraw, redraw } from './redraw.js'
import { defaultOf, fieldLike, itemOf, resetInputs, valueInput } from './value-input.js'

/**
 * @typedef {{ path: string[], from?: unknown, to?: unknown, add?: unknown, remove?: unknown }} Change
 * @typedef {{ serial: number, atMs: number, cause: string, differences: Change[], edit?: { by: string, changes: string } }} Save
 * @typedef {{ differences: Change[], isRepeated: boolean, warnings?: string[] }} Result
 * @typedef {{ account: string, character: string }} Whose
 * @typedef {import('./value-input.js').Field} Field
 * @typedef {{ data: unknown, problem?: string, saves: Save[], fields?: Field['parts'] }} History
 */

const POLL_MS = 3_000
const MAX_SHOWN = 20
const LEAVES = 'An online player is disconnected, and rejoins.'
const DOUBLES = 'All progress since then is lost. Items traded or dropped since then can be duplicated.'

/**
 * The open form. `from` is the value that the operator saw on opening it, and all its attempts have one id.
 * @type {Whose & { path: string[], from: unknown, id: string, modes: ReturnType<typeof modesOf>, chosen: number } | undefined}
 */
let editing

/** @param {string} account @param {string} character */
export function characterPanels(account, character) {
  const whose = { account, character }
  /** @type {History | undefined} */
  const history = watch('character.history', whose, POLL_MS)
  if (history === undefined) return LOADING
  const { data, problem, saves } = history
  const open = (/** @type {string[]} */ path, /** @type {unknown} */ from) => {
    editing = { ...whose, path, from, id: newId(), modes: modesOf(history, path, from), chosen: 0 }
    resetInputs()
    afterDraw(() => {
      const first = document.querySelector('.value')
      if (first instanceof HTMLElement) first.focus()
      if (first instanceof HTMLInputElement) first.select()
    })
  }
  const values = partsOf(data, []).map(({ path, value }) => [
    path.join('.'),
    html`<span class="mono">${json(value)}</span>`,
    button('Change', () => open(path, value), { needs: 'change' }),
  ])
  const earlier = saves.map((save) => [
    html`${date(save.atMs)} ${save.cause === 'save' ? nothing : html`<span class="badge">${text(save.cause)}</span>`}`,
    whatFollowed(save),
    button('Restore', () => goBack(whose, save), { needs: 'change', danger: true }),
  ])
  const warning = problem && html`<p class="bad">The game cannot load this character: ${text(problem)}.</p>`
  const present = html`${warning}${editor(whose)}${table(['Property', 'Value', ''], values, { id: 'character' })}`
  return [
    panel(html`Character ${text(character)}`, present, { note: 'as last saved' }),
    panel('Earlier saves', table(['Until', 'What changed next', ''], earlier, { id: 'saves' })),
  ]
}

/** The next kept save may be hours younger than an edit, so its differences include the player's own. @param {Save} save */
function whatFollowed({ cause, edit, differences }) {
  if (edit === undefined && cause !== 'edit') return list(differences)
  const done = edit ? text(`${edit.by}: ${edit.changes || 'no difference'}`) : 'An edit. See the audit log.'
  return html`<span class="difference mono">${done}</span>
    <details><summary>With later play</summary>${list(differences)}</details>`
}

/** @param {unknown} data @param {string[]} above @returns {{ path: string[], value: unknown }[]} */
function partsOf(data, above) {
  if (typeof data !== 'object' || data === null || Array.isArray(data)) return []
  return Object.entries(data).flatMap(([name, value]) => {
    const path = [...above, name]
    return [{ path, value }, ...partsOf(value, path)]
  })
}

/**
 * How a property can be edited, each with its input type and its draft value. `key` is that of a `Change`.
 * @param {History} history @param {string[]} path @param {unknown} from
 * @returns {{ label: string, key: string, field: Field, value: unknown }[]}
 */
function modesOf({ fields, saves }, path, from) {
  /** @type {Field | undefined} */
  let declared = { kind: 'record', parts: fields }
  for (const key of path) declared = declared?.parts?.find(({ name }) => name === key)?.field
  const set = [
    { label: 'set', key: 'to', field: declared ?? fieldLike(from), value: structuredClone(from) },
    { label: 'set as JSON', key: 'to', field: { kind: 'json' }, value: from },
  ]
  if (typeof from === 'number') return [{ label: 'add', key: 'add', field: fieldLike(0), value: 0 }, ...set]
  if (!Array.isArray(from)) return set
  const lost = saves.flatMap((save) => save.differences).find((one) => one.remove && `${one.path}` === `${path}`)
  const item = declared ? itemOf(declared) : fieldLike(lost?.remove ?? from[0])
  const names = from.map((one) => JSON.stringify(one))
  const remove = { label: 'remove', key: 'remove', field: { kind: 'enumeration', names }, value: names[0] }
  return [
    { label: 'add', key: 'add', field: item, value: defaultOf(item) },
    ...(from.length > 0 ? [remove] : []),
    ...set,
  ]
}

/** @param {Whose} whose */
function editor({ account, character }) {
  const own = editing
  const mode = own?.modes[own.chosen]
  if (own?.account !== account || own.character !== character || mode === undefined) return nothing
  const { path, from, id } = own
  const choose = (/** @type {{ target: HTMLSelectElement }} */ { target }) => {
    own.chosen = target.selectedIndex
    resetInputs()
  }
  const close = () => {
    if (editing === own) editing = undefined
    redraw()
  }
  const submit = async () => {
    const { key, value } = mode
    const change = { path, [key]: key === 'remove' ? JSON.parse(String(value)) : value, ...(key === 'to' && { from }) }
    const args = { account, character, id, changes: [change] }
    if (await confirmed('character.change', args, 'Change this character?', 'Change')) close()
  }
  const options = own.modes.map((one) => html`<option ?selected=${one === mode}>${one.label}</option>`)
  const fields = html`<label>${text(path.join('.'))} <select id="edit-mode" @change=${choose}>${options}</select></label>
    ${valueInput('value', mode.field, mode, 'value')}${button('Cancel', close)}`
  return form('Preview', fields, submit, { needs: 'change' })
}

/** @param {Whose} whose @param {Save} save */
function goBack(whose, { serial, atMs }) {
  const question = html`Restore the save from ${date(atMs)}? <b class="bad">${DOUBLES}</b>`
  return confirmed('character.goBack', { ...whose, serial, id: newId() }, question, 'Restore')
}

/**
 * Shows what would change, and does it if the operator agrees.
 * @param {string} action @param {object} args @param {unknown} question @param {string} yes
 */
async function confirmed(action, args, question, yes) {
  /** @type {Result | undefined} */
  let result = await act(action, { ...args, dryRun: true })
  if (result === undefined) return false
  if (!result.isRepeated && result.differences.length === 0) {
    report('This would change nothing, so nothing was saved.', 'bad')
    return false
  }
  const notice = action === 'character.goBack' ? html`<p>${LEAVES}</p>` : nothing
  const warnings = (result.warnings ?? []).map((one) => html`<p class="warn">Is this a typo? ${text(one)}.</p>`)
  const preview = html`<p>${question}</p>${list(result.differences)}${warnings}${notice}`
  if (!result.isRepeated && !(await ask(preview, warnings.length > 0 ? `${yes} anyway` : yes))) return false
  // A repeated request learns whether the first is applied, pending or refused.
  result = await act(action, args)
  if (result !== undefined)
    report(result.isRepeated ? 'This change was already applied.' : html`Saved. ${list(result.differences)}`, 'good')
  return result !== undefined
}

/** @param {Change[]} changes */
function list(changes) {
  const line = (/** @type {Change} */ { path, from, to, add, remove }) => {
    let what = html`${json(from)} → ${json(to)}`
    if (add !== undefined) what = html`<ins>+ ${json(add)}</ins>`
    if (remove !== undefined) what = html`<del>${json(remove)}</del>`
    return html`<span class="difference mono">${text(path.join('.'))}: ${what}</span>`
  }
  if (changes.length === 0) return html`<span class="dim">No difference.</span>`
  const more = changes.length - MAX_SHOWN
  return html`${changes.slice(0, MAX_SHOWN).map(line)}${more > 0 ? `and ${more} more` : nothing}`
}

/** @param {unknown} value */
function json(value) {
  return text(JSON.stringify(value) ?? 'nothing')
}

/** `crypto.randomUUID` is missing on pages without HTTPS. */
function newId() {
  return [...crypto.getRandomValues(new Uint32Array(2))].map((word) => word.toString(36)).join('-')
}
