/**
 * The private state counts the presses, and has a note for each player and a chat for each team. This must hold:
 *
 * - The state resumes with the same tick as the attributes, and a call that throws leaves nothing in it.
 * - A page never has the note of another player, or a line of another team. Twins show that it gets no byte for them.
 * - A view is never ahead of the attributes. After the faults, each page has the view of its room's state.
 */
import { defineState, type Viewer } from '@tickmesh/shared'
import { equalPlain } from '@tickmesh/shared/internal'
import type { ClientSession } from '../../play/client-session.ts'
import { differs, type MakeFeature } from '../feature.ts'
import { KEPT, type SimState, type SimView, teamOf } from '../schema.ts'
import { indexOf, upTo } from './core.ts'

const CONFIDE_MS = { usual: 1_500, calm: 6_000 }

/** Each team moves its oldest line to one of these keys. */
const ODD_KEYS = ['__proto__', 'constructor', '\ud83d']

function view({ presses, recent, players, lines, loot }: Readonly<SimState>, player: Viewer | undefined): SimView {
  const me = player && players[player.id]
  const chat = lines.filter(({ team }) => team === me?.team).map(({ team, secret }) => ({ team, text: `${secret}` }))
  return { presses, recent, loot, me, chat }
}

const table = defineState<SimState, SimView>({
  initial: () => ({ presses: 0, recent: [], players: {}, lines: [], dropped: {}, loot: 0 }),
  view,
})

function problemsOf({ room, index, isSpectator }: ClientSession): string[] {
  const { presses, recent, loot, me, chat } = room.state
  const team = isSpectator ? undefined : teamOf(index)
  return [
    ...differs('the recent presses', recent, upTo(presses)),
    ...differs('the loot of calls that have thrown', loot, 0),
    ...(me === undefined ? [] : differs('the owner of its note', me.index, isSpectator ? undefined : index)),
    ...chat.flatMap((line) => differs('the team of a line', line.team, team)),
    ...(presses > room.attributes.presses ? [`it has ${presses} presses before the attributes`] : []),
  ]
}

export const views: MakeFeature = (stage) => {
  const counts = { changes: 0 }
  return {
    rules: ({ machine, machine: { patch } }) => ({
      state: {
        ...table,
        view(state, player) {
          const { failures } = stage
          if (player === undefined || patch !== failures.badViewPatch) return view(state, player)
          // A view does not know its room, but this release fails in all of them.
          throw stage.rooms.map((room) => failures.undone(machine, room, 'views'))[0]
        },
      },
      onTick({ id, state, attributes }) {
        for (const problem of differs('the state', [state.presses, state.loot], [attributes.presses, 0]))
          stage.accuse('state is unlike the attributes', `${id}: ${problem}`)
        for (const [key, { team }] of Object.entries(state.dropped))
          for (const problem of differs('the key of a dropped line', key, ODD_KEYS[team % ODD_KEYS.length]))
            stage.accuse('state is unlike the attributes', `${id}: ${problem}`)
      },
      commands: {
        pressed({ state }) {
          if (state.recent.push(++state.presses) > KEPT) state.recent.shift()
        },
      },
      messages: {
        confide({ state: { players, lines, dropped }, players: seated }, player, { number }) {
          const index = indexOf(player)
          const secret = stage.twin.secret(number, index)
          if (secret === undefined) return
          const ids = [...seated.values()].map(({ id }) => id)
          for (const id of Object.keys(players)) if (!ids.includes(id)) delete players[id]
          const me = players[player.id] ?? { index, team: teamOf(index), note: 0 }
          players[player.id] = me
          me.note = secret
          lines.push({ team: me.team, secret })
          const isOurs = ({ team }: { readonly team: number }) => team === me.team
          if (lines.filter(isOurs).length <= KEPT) return
          const [oldest] = lines.splice(lines.findIndex(isOurs), 1)
          if (oldest !== undefined) dropped[ODD_KEYS[me.team % ODD_KEYS.length] ?? ''] = oldest
        },
      },
    }),
    play(page) {
      const check = (): void => {
        for (const problem of problemsOf(page)) page.accuse('wrong view', problem)
      }
      check()
      page.room.onState(() => {
        counts.changes++
        check()
      })
      if (page.isSpectator) return
      let number = 0
      page.every(CONFIDE_MS[stage.has('rest') ? 'calm' : 'usual'], () =>
        page.room.send('confide', { number: ++number }),
      )
    },
    whatIsWrong: () =>
      stage.pages().flatMap(({ room, index }) => {
        const owner = stage.roomOf(room.id)
        const player = owner?.players.get(room.seat)
        if (owner === undefined || player === undefined) return []
        return equalPlain(room.state, view(owner.state, player)) ? [] : `player ${index} has an outdated view`
      }),
    counts: () => counts,
  }
}
