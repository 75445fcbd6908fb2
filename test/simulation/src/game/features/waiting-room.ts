/**
 * The rules have a waiting room, whose players press their ready buttons, and whose host starts games and asks for kicks.
 *
 * - A room never has two hosts, or two players with one name. While a player is connected, it has exactly one host,
 *   whichever hooks throw.
 * - `start` sees no player who has left, and does not run in a game, in a closing room, or on a draining server.
 * - Some starts refuse, and some are `async`. A refusal leaves no trace, and a room whose players are ready does not hang.
 * - The host of a ranked match cannot kick, or leave a player out.
 */
import type { Player, Room, Rules } from '@tickmesh/server'
import { NetError, withWaitingRoom } from 'tickmesh'
import { sleep } from '../../pass-time.ts'
import type { KeptRoom } from '../../play/gameplay-api.ts'
import type { MakeFeature } from '../feature.ts'
import { type Sim, TICK_RATE } from '../schema.ts'

const READY_MS = { usual: 3_000, calm: 9_000 }
const HOST_MS = { usual: 4_000, calm: 13_000 }
const GAME_MS = 2_000
const LOAD_MS = 120
const MAX_READY_TICKS = 15 * TICK_RATE

const isRated = ({ ranked }: Room<Sim>) => ranked !== undefined && ranked.state !== 'over'

export const waitingRoom: MakeFeature = (stage) => {
  const counts = { starts: 0, asyncStarts: 0, refusals: 0, leftOut: 0 }
  const kept = new WeakMap<object, KeptRoom>()
  const draining = new WeakSet<object>()
  const readySinceTick = new WeakMap<object, number>()

  function begin(room: Room<Sim>, players: readonly Player<Sim>[]): void {
    const all = [...room.players.values()]
    const accuse = (what: string) => stage.accuse('game starts wrongly', `${room.id}: ${what}`)
    if (all.some(({ hasLeft }) => hasLeft) || !players.every((one) => all.includes(one))) accuse('a player has left')
    if (room.attributes.game !== 'none') accuse('a game runs')
    if (draining.has(room) || kept.get(room)?.closePolicy.reason !== undefined) accuse('the room ends')
    if (players.length < all.length && isRated(room)) accuse('a ranked player is left out')
    if (room.random() < 0.3) {
      counts.refusals++
      room.attributes.game = 'refused'
      throw new NetError('REQUEST_REFUSED', 'Not now.')
    }
    counts.starts++
    counts.leftOut += all.length - players.length
    room.attributes.game = 'runs'
    room.schedule('endGame', GAME_MS)
  }

  const own: Partial<Rules<Sim>> = {
    onDrain: (room, _ms, { newVersion }) => void (newVersion || draining.add(room)),
    timers: { endGame: (room) => room.setAttributes({ game: 'none' }) },
  }
  return {
    // The run merges these hooks with those of the other features.
    rules: ({ options: { timer } }) =>
      withWaitingRoom(own as Rules<Sim>, {
        isWaiting: (room) => room.attributes.game === 'none',
        start(room, players) {
          if (room.random() < 0.5) return begin(room, players)
          counts.asyncStarts++
          return sleep(timer, LOAD_MS).then(() => () => begin(room, players))
        },
        // Other features count on their players' seats.
        mayKick(room) {
          if (isRated(room)) stage.accuse('host kicks in a ranked match', room.id)
          return false
        },
      }),
    play(page) {
      const { room } = page
      if (page.isSpectator) return
      const pace = stage.has('rest') ? 'calm' : 'usual'
      page.every(READY_MS[pace], () => room.send('ready', { on: true }))
      page.every(HOST_MS[pace], () => {
        const other = [...room.players.values()].find(({ seat }) => seat !== room.seat)
        room.send('kick', { id: other?.id ?? '' })
        room.send('start', {})
      })
    },
    began: (room) => void kept.set(room.forRules, room),
    ticked({ id, forRules }) {
      const room = forRules as unknown as Room<Sim>
      const all = [...room.players.values()]
      const hosts = [...all, ...room.joining].filter(({ attributes }) => attributes.isHost).length
      const isAnyConnected = all.some(({ connected }) => connected)
      if (hosts > 1 || (hosts === 0 && isAnyConnected)) stage.accuse('room has not one host', `${id} has ${hosts}`)
      if (new Set(all.map(({ attributes }) => attributes.name)).size < all.length)
        stage.accuse('two players have one name', id)
      if (room.attributes.game === 'refused') stage.accuse('throw left a trace', `the start in ${id}`)
      if (!isAnyConnected || draining.has(room) || !all.every(({ attributes }) => attributes.isReady))
        readySinceTick.delete(room)
      else if (room.tick - readySinceTick.getOrInsert(room, room.tick) > MAX_READY_TICKS)
        stage.accuse('game does not start', id)
    },
    counts: () => counts,
  }
}
