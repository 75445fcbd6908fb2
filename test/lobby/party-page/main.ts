/** A test page that opens the lobby, and joins the match to which its party is called. */
import { join, type Lobby, lobby } from '@tickmesh/client'
import { duel } from '../../../bench/src/lab/duel.ts'

export interface PartyPage {
  readonly hall: Lobby
  /** How often a timer has run, to see whether the page is frozen. */
  beats: number
  room: string
}

const query = new URLSearchParams(location.search)
const hall = await lobby(duel, query.getAll('url'), { name: query.get('name') ?? '' })
const shown: PartyPage = { hall, beats: 0, room: '' }
hall.onCalled(async (place) => {
  shown.room = (await join(duel, place)).id
})
setInterval(() => {
  shown.beats++
}, 100)
Object.assign(window, { shown })
