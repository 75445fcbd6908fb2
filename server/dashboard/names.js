// @ts-check
/** Shows accounts with their players' names. Each drawing asks once for the names that it lacks. */
import { call } from './calls.js'
import { html, nothing } from './lit-html.js'
import { href, text } from './parts.js'
import { afterDraw, redraw } from './redraw.js'

const FRESH_MS = 30_000
const PER_REQUEST = 100

/** @type {Map<string, { name: string, askedMs: number }>} */
const names = new Map()
/** @type {string[]} */
const wanted = []

/** Empty until the server has answered, and for an account without a name. @param {string} account */
function nameOf(account) {
  const { name = '', askedMs = -Infinity } = names.get(account) ?? {}
  if (performance.now() - askedMs < FRESH_MS) return name
  names.set(account, { name, askedMs: performance.now() })
  if (wanted.push(account) === 1) afterDraw(() => void askForNames())
  return name
}

async function askForNames() {
  const all = wanted.splice(0)
  for (let at = 0; at < all.length; at += PER_REQUEST) {
    const accounts = all.slice(at, at + PER_REQUEST)
    // The ids are shown without names then, and the view's own poll reports the problem.
    /** @type {string[]} */
    const found = await call('account.names', { accounts }).catch(() => [])
    for (const [index, name] of found.entries()) rememberName(accounts[index] ?? '', name)
    redraw()
  }
}

/** @param {string} account @param {string} name */
export function rememberName(account, name) {
  names.set(account, { name, askedMs: performance.now() })
}

/** For a question or a report. @param {string} account */
export function who(account, name = nameOf(account)) {
  return name ? html`<b>${text(name)}</b> (<span class="mono">${text(account)}</span>)` : text(account)
}

/** @param {string} account */
export function accountLink(account, name = nameOf(account)) {
  return html`<a class="account" href=${href('players', account)}>${name ? html`${text(name)} ` : nothing}<small class="mono">${text(account)}</small></a>`
}
