/** The panel "Ranked": the leaderboard, and the queue for a ranked match. Casual play goes on while the player waits. */
import { type Board, NetError } from 'tickmesh'
import { lobby } from 'tickmesh/client'
import { game } from './game.ts'

const element = (id: string) => document.getElementById(id) as HTMLElement
const say = (text: string) => element('search').replaceChildren(text)

/** The address names the ranked match, so a reload leads back into it. Only its own players get in. */
export const rankedRoom = new URLSearchParams(location.search).get('match')

/** Returns a function that opens the panel. */
export function rankedPanel(server: string, name: () => string): () => void {
  const panel = element('ranked') as HTMLDetailsElement
  const button = element('queue') as HTMLButtonElement
  let search: AbortController | undefined
  Object.assign(element('casual'), { href: addressOf(), hidden: !rankedRoom })

  async function readBoard() {
    const hall = await lobby(game, server, { lists: [] })
    showBoard(await hall.board('ranked').finally(() => hall.close()))
  }

  async function findMatch(signal: AbortSignal) {
    const hall = await lobby(game, server, { name: name(), lists: [], signal })
    try {
      const place = await hall.queue('ranked', {
        signal,
        onProgress: ({ waiting, waitedMs }) => say(`${waiting} in the queue, ${Math.round(waitedMs / 1000)} s`),
      })
      location.assign(addressOf(place.room))
    } finally {
      hall.close()
    }
  }

  panel.ontoggle = () => {
    // Space kicks the ball. It must not also press what has the focus.
    panel.querySelector('summary')?.blur()
    if (panel.open) readBoard().catch(showError)
  }
  button.disabled = false
  button.onclick = async () => {
    button.blur()
    if (search) return search.abort()
    search = new AbortController()
    button.textContent = 'Cancel'
    say('Searching…')
    await findMatch(search.signal).catch(showError)
    button.textContent = 'Find a match'
    search = undefined
  }
  return () => {
    if (panel.open) readBoard().catch(showError)
    panel.open = true
  }
}

function showBoard({ top, own }: Board) {
  const table = element('board') as HTMLTableElement
  const entries = own && !top.some(({ isOwn }) => isOwn) ? [...top, { ...own, isOwn: true }] : top
  table.replaceChildren()
  if (entries.length === 0) table.createCaption().textContent = 'No results yet'
  for (const { rank, name, score, isOwn } of entries) {
    const row = table.insertRow()
    row.classList.toggle('own', isOwn)
    // A rating begins at 0, and may fall below it. Players prefer larger numbers.
    for (const text of [rank ?? '…', name, Math.round(1000 + 20 * score)]) row.insertCell().textContent = String(text)
  }
}

function showError(error: unknown) {
  if (!(error instanceof NetError)) throw error
  // The error's own text is for developers.
  if (error.code !== 'LEFT') console.warn(error)
  say(error.code === 'LEFT' ? '' : 'Ranked matches are not available right now. Reload the page, or try again later.')
}

function addressOf(room?: string): string {
  const address = new URL(location.href)
  if (room) address.searchParams.set('match', room)
  else address.searchParams.delete('match')
  return address.href
}
