// @ts-check
/** Talks to the server: sends the token, calls actions, and polls those whose answers the page shows. */
import { redraw } from './redraw.js'

/** @typedef {{ name: string, rights: string[], hasCluster: boolean, hasDatabase: boolean, version?: string }} Session */
/**
 * @typedef {object} Poll
 * @property {string} name
 * @property {object} args
 * @property {number} everyMs
 * @property {number} requests 0 while the poll waits. Above 1, the running request must be followed by another at once.
 * @property {boolean} isShown Whether the newest drawing has used the answer.
 * @property {unknown} [answer]
 * @property {string | undefined} [problem]
 * @property {boolean} [isGone] Whether the server has said that the room does not run.
 * @property {ReturnType<typeof setTimeout>} [timer]
 */

const POLL_TIMEOUT_MS = 8_000
const CALL_TIMEOUT_MS = 60_000
const RETRY_MS = 1_000

/** @type {Map<string, Poll>} */
const polls = new Map()

export const access = {
  /** Kept only in memory. The game's page has the same origin, so its scripts can read all browser storage. */
  token: '',
  /** Set while the server wants another token. @type {{ why: string, wasTried: boolean } | undefined} */
  refusal: undefined,
  /** @type {Session | undefined} */
  session: undefined,
}
try {
  // Earlier releases stored the token.
  sessionStorage.removeItem('tickmesh-dashboard-token')
} catch {
  // The browser blocks storage, so it has no token.
}

/** @param {string} token */
export function useToken(token) {
  Object.assign(access, { token, refusal: undefined })
  redraw()
}

/** @param {'read' | 'change' | 'dev'} right */
export function may(right) {
  return access.session?.rights.includes(right) ?? false
}

/**
 * Calls an action. A name that ends in `.json` is a file beside the page. Throws an error with the server's text.
 * @template Answer
 * @param {string} name
 * @returns {Promise<Answer>}
 */
export async function call(name, args = {}, timeoutMs = CALL_TIMEOUT_MS) {
  const { token } = access
  const isFile = name.endsWith('.json')
  const answer = await fetch(new URL(isFile ? name : `api/${name}`, import.meta.url), {
    ...(isFile ? {} : { method: 'POST', body: JSON.stringify(args) }),
    headers: { 'Content-Type': 'application/json', ...(token === '' ? {} : { Authorization: `Bearer ${token}` }) },
    signal: AbortSignal.timeout(timeoutMs),
  }).catch(() => undefined)
  if (answer === undefined) {
    const isPoll = timeoutMs === POLL_TIMEOUT_MS
    throw new Error(`The server does not answer. ${isPoll ? 'Retrying.' : 'Check whether the action took effect.'}`)
  }
  if (answer.ok) return answer.json()
  const type = answer.headers.get('Content-Type') ?? ''
  const said = type.includes('json') ? (await answer.json()).message : type.includes('plain') && (await answer.text())
  const why = (said && said[0].toUpperCase() + said.slice(1)) || `The server, or its proxy, answered ${answer.status}.`
  if (answer.status === 401 && token === access.token) {
    // The server slows wrong tokens down, so the page never sends one twice.
    useToken('')
    access.refusal = { why, wasTried: token !== '' }
  }
  throw new Error(why, { cause: answer.status })
}

/**
 * The newest answer of an action, or undefined before the first. The page polls it as long as each drawing asks for it.
 * With `keepsLast`, the answer to earlier arguments stands until the new one is there.
 * @template Answer
 * @param {string} name
 * @returns {Answer | undefined}
 */
export function watch(name, args = {}, everyMs = 1_000, { keepsLast = false } = {}) {
  const key = keepsLast ? name : name + JSON.stringify(args)
  const known = polls.get(key)
  /** @type {Poll} */
  const poll = known ?? { name, args, everyMs, requests: 0, isShown: true }
  const isSame = known?.everyMs === everyMs && JSON.stringify(known.args) === JSON.stringify(args)
  polls.set(key, Object.assign(poll, { args, everyMs, isShown: true }))
  if (!isSame) void askNow(poll)
  return /** @type {Answer | undefined} */ (poll.answer)
}

/** Why the answer of a poll with `keepsLast` is out of date, if it is. @param {string} name */
export function stalenessOf(name) {
  const { problem, isGone } = polls.get(name) ?? {}
  if (problem === undefined) return undefined
  return isGone ? 'not running' : 'no answer'
}

/** Ends the polls that the drawing has not used. Returns what is wrong with the others. */
export function endUnusedPolls() {
  for (const [key, poll] of polls) {
    if (!poll.isShown) polls.delete(key)
    poll.isShown = false
  }
  return [...new Set([...polls.values()].flatMap(({ problem }) => problem ?? []))]
}

export function refresh() {
  for (const poll of polls.values()) void askNow(poll)
}

/** @param {unknown} error */
export function messageOf(error) {
  return error instanceof Error ? error.message : String(error)
}

/** A poll has one request at a time, so a slow server gets fewer, and answers keep their order. @param {Poll} poll */
async function askNow(poll) {
  clearTimeout(poll.timer)
  if (document.hidden || ![...polls.values()].includes(poll) || ++poll.requests > 1) return
  try {
    poll.answer = await call(poll.name, poll.args, POLL_TIMEOUT_MS)
    poll.problem = undefined
  } catch (error) {
    poll.problem = messageOf(error)
    poll.isGone = error instanceof Error && error.cause === 404
  }
  const waitMs = poll.problem !== undefined ? RETRY_MS : poll.requests > 1 ? 0 : poll.everyMs
  poll.requests = 0
  if (waitMs !== Infinity) poll.timer = setTimeout(() => void askNow(poll), waitMs)
  redraw()
}

document.addEventListener('visibilitychange', refresh)
