/**
 * The rules have a waiting room, whose players press their ready buttons. A room never has two hosts, or two players with
 * one name. After the faults, it has exactly one host.
 */
import type { Rules } from '@tickmesh/server'
import { withWaitingRoom } from 'tickmesh'
import { differs, type MakeFeature } from '../feature.ts'
import type { Sim } from '../schema.ts'

const READY_MS = 9_000

export const waitingRoom: MakeFeature = (stage) => ({
  // The run merges these hooks with those of the other features.
  rules: () => withWaitingRoom({} as Rules<Sim>, { isWaiting: () => true, start: () => {} }),
  play(page) {
    if (!page.isSpectator) page.every(READY_MS, () => page.room.send('ready', { on: true }))
  },
  ticked({ id, forRules }) {
    const players = [...forRules.players.values()].map(({ attributes }) => attributes)
    if (players.filter(({ isHost }) => isHost).length > 1) stage.accuse('room has two hosts', id)
    if (new Set(players.map(({ name }) => name)).size < players.length) stage.accuse('two players have one name', id)
  },
  whatIsWrong: () =>
    stage.running().flatMap(({ id, players }) => {
      const all = [...players.values()]
      if (!all.some(({ connected }) => connected)) return []
      return differs(`the number of hosts in ${id}`, all.filter(({ attributes }) => attributes.isHost).length, 1)
    }),
})
