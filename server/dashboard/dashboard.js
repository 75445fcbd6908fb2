// @ts-check
/** The console's shell: draws the navigation, the sign-in or the tab that the address names, and what went wrong. */
import { access, endUnusedPolls, may, messageOf, useToken, watch } from './calls.js'
import { button, overlays } from './controls.js'
import { html, nothing, render } from './lit-html.js'
import { href, text } from './parts.js'
import { afterDraw, drawWith, redraw } from './redraw.js'
import { TABS } from './tabs.js'

/** @param {string} id */
function find(id) {
  const element = document.getElementById(id)
  if (element === null) throw new Error(`The page has no element "${id}". Reload the page.`)
  return element
}

const main = find('all')
let shownSubject = ''

function draw() {
  access.session = access.refusal === undefined ? watch('session', {}, 5_000) : undefined
  const tabs = TABS.filter(({ path }) => (path === 'cluster' ? access.session?.hasCluster : may('read')))
  const [path, ...parts] = location.hash.slice(2).split('/')
  const tab = tabs.find((one) => one.path === path) ?? tabs[0]
  if (tab !== undefined) turnTo(`${tab.path}/${parts[0]}`)
  const problems = []
  try {
    render(tab?.view(tab.path === path ? parts.map(decodeURIComponent) : []), main)
  } catch (error) {
    problems.push(`The console cannot show this page: ${messageOf(error)}`)
    reportError(error)
  }
  problems.push(...endUnusedPolls())
  main.hidden = tab === undefined
  main.classList.toggle('stale', problems.length > 0)
  document.title = `${tab?.title ?? 'Sign in'} · Tickmesh console`
  const links = tabs.map(
    (one) => html`<a href=${href(one.path)} aria-current=${one === tab ? 'page' : nothing}>${one.title}</a>`,
  )
  render(access.session && html`<nav>${links}</nav>${operator(access.session)}`, find('bar'))
  render(access.session?.version, find('version'))
  const lines = problems.map((problem) => html`<p>${text(problem)}</p>`)
  render(lines, find('problems'))
  render([access.refusal === undefined ? nothing : signIn(access.refusal), overlays()], find('above'))
}

/** What was typed for one room or account must not stay in the form of the next. @param {string} subject */
function turnTo(subject) {
  if (subject === shownSubject) return
  render(nothing, main)
  scrollTo(0, 0)
  // The link that led here is gone, and the keyboard would begin at the top again.
  if (shownSubject !== '' && document.activeElement === document.body) main.focus({ preventScroll: true })
  shownSubject = subject
}

/** @param {import('./calls.js').Session} session */
function operator({ name }) {
  if (may('dev')) return html`<span class="badge warn">development</span>`
  const enter = () => {
    access.refusal = { why: 'Enter a token from --console-read-tokens or --console-change-tokens.', wasTried: false }
    redraw()
  }
  if (!may('read')) return html`<button type="button" @click=${enter}>Sign in for rooms and players</button>`
  return html`<span class="row dim"><span>${text(name)}${may('change') ? '' : ', read-only'}</span>${button('Sign out', () => location.reload())}</span>`
}

/** @param {NonNullable<typeof access.refusal>} refusal */
function signIn({ why, wasTried }) {
  afterDraw(() => document.activeElement === document.body && find('token').focus())
  const submit = (/** @type {SubmitEvent & { target: HTMLFormElement }} */ event) => {
    event.preventDefault()
    useToken(String(new FormData(event.target).get('token')).trim())
  }
  return html`<form id="ask" @submit=${submit}>
    <h1>Sign in</h1>
    <label>Token <input id="token" name="token" type="password" autocomplete="off" required pattern="[ -~]+" /></label>
    <button>Sign in</button>
    <p class=${wasTried ? 'bad' : 'dim'} role="alert">${why}</p>
  </form>`
}

addEventListener('hashchange', redraw)
drawWith(draw)
