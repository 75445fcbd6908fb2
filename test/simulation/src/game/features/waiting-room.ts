/**
 * The rules have a waiting room, whose players press their ready buttons. A room never has two hosts, or two players with
 * one name. While a player is connected, it has exactly one host.
 *
 * A hook that throws also undoes the host's succession. So with `culprits`, a missing host counts only after the faults.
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
    const all = [...forRules.players.values()]
    const players = all.map(({ attributes }) => attributes)
    const hosts = [...all, ...forRules.joining].filter(({ attributes }) => attributes.isHost).length
    const needsHost = all.some(({ connected }) => connected) && !stage.has('culprits')
    if (hosts > 1 || (hosts === 0 && needsHost)) stage.accuse('room has not one host', `${id} has ${hosts}`)
    if (new Set(players.map(({ name }) => name)).size < players.length) stage.accuse('two players have one name', id)
  },
  whatIsWrong: () =>
    stage.running().flatMap(({ id, players }) => {
      const all = [...players.values()]
      if (!all.some(({ connected }) => connected)) return []
      return differs(`the number of hosts in ${id}`, all.filter(({ attributes }) => attributes.isHost).length, 1)
    }),
})
