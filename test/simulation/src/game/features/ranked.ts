/**
 * Calls all players to one ranked match after the other. The rules end each in one of three ways, and the database must
 * count the right result, once.
 */
import type { Player, Room } from '@tickmesh/server'
import { drawMatchId } from '../../../../../server/src/features/ranked/ranking.ts'
import type { Roster } from '../../../../../server/src/features/ranked/roster.ts'
import { MATCH_ID, RATE_EFFECT, ROSTER } from '../../../../../server/src/room/api/ranked-reserved-names.ts'
import type { Match } from '../../play/match.ts'
import type { MakeFeature } from '../feature.ts'
import { type Sim, teamOf } from '../schema.ts'
import { indexOf } from './core.ts'

const ENDINGS = ['rate', 'kick one team', 'kick all'] as const
const LOOK_MS = 2_500
const PLAY_MS = 3_000
const CLOSE_MS = 1_500

const isWinner = (player: Player<Sim>): boolean => teamOf(indexOf(player)) === teamOf(0)
export const isRanked = (room: string): boolean => MATCH_ID.test(room)

export const ranked: MakeFeature = (stage) => {
  const { time, machines } = stage
  const { database } = stage
  if (database === undefined) throw new Error('this feature needs a database.')
  const random = stage.fork()
  const players = stage.players.filter(({ isSpectator }) => !isSpectator)
  // Rules that deal out teams then disagree with the roster.
  const teams = (stage.has('teams') ? [2, 1] : [1, 2]).map((team) =>
    players.filter(({ index }) => teamOf(index) === team).map(({ account }) => ({ account, name: account })),
  )
  /**
   * How the rules have ended each match, if all its players were there. An owner that dies may be overruled. The room's
   * name is no key: if a match is lost, a returning player opens an empty room of that name.
   */
  const endings = new Map<Match | undefined, (typeof ENDINGS)[number] | 'by itself'>()
  const endTicks = new Map<Match | undefined, number>()
  const forfeitTicks = new Map<Match | undefined, number>()
  /** The tick in which a match was closed with a loser still there or all winners away, or in which its last winner has left. */
  const undecidedTicks = new Map<Match | undefined, number>()
  const counts = { called: 0, rated: 0 }

  function call(): void {
    if (stage.isResting) return
    time.at(time.now() + LOOK_MS * (0.5 + random.next()), call)
    if (players.some(({ roomId }) => isRanked(roomId))) return
    const roster: Roster = { id: drawMatchId(() => random.uint32()), queue: 'duel', teams }
    stage.rooms.push(roster.id)
    machines[random.int(0, machines.length - 1)]?.accept(({ played }) =>
      played.create(roster.id, { [ROSTER]: roster }, () => {
        if (stage.isResting) return
        counts.called++
        time.at(time.now(), () => {
          for (const player of stage.players) player.goTo(roster.id)
        })
      }),
    )
  }
  time.at(LOOK_MS, call)

  function end(room: Room<Sim>): void {
    const seated = [...room.players.values()]
    const ending = ENDINGS[Math.floor(room.random() * ENDINGS.length)] ?? 'rate'
    const isWhole = room.ranked?.state === 'playing' && seated.length === players.length
    endings.set(stage.matches.of(room.id), isWhole ? ending : 'by itself')
    endTicks.set(stage.matches.of(room.id), room.tick)
    room.schedule('close', CLOSE_MS)
    // Player 0 always wins, in whichever team the rules find it.
    const winner = seated.find((player) => indexOf(player) === 0)?.team
    if (ending === 'rate') return void room.rate(winner === 1 ? [1, 2] : [2, 1])
    for (const player of seated) {
      if (ending !== 'kick all' && player.team === winner) continue
      room.kick(player, 'Go home.')
      stage.dismissed.add(player.id)
    }
  }

  function close(room: Room<Sim>): void {
    const seated = [...room.players.values()]
    const isDecided = seated.every(isWinner) && seated.some(({ connected }) => connected)
    if (!isDecided) undecidedTicks.set(stage.matches.of(room.id), room.tick)
    room.close()
  }

  return {
    began({ id, match: { tick } }) {
      // A throw or a failover has undone the tick of the ending, or of the forfeit.
      const match = stage.matches.of(id)
      if (tick < (endTicks.get(match) ?? 0)) endings.delete(match)
      if (tick < (forfeitTicks.get(match) ?? 0)) forfeitTicks.delete(match)
      if (tick < (undecidedTicks.get(match) ?? 0)) undecidedTicks.delete(match)
    },
    rules: () => ({
      onRankedStart: (room) => void room.schedule('end', PLAY_MS),
      onLeave({ id, tick, players }, player, { code }) {
        const isLast = [...players.values()].every((other) => other === player || !isWinner(other))
        if (isRanked(id) && code !== 'ROOM_CLOSED' && isWinner(player) && isLast)
          undecidedTicks.set(stage.matches.of(id), tick)
      },
      onForfeit: ({ id, tick }) => void forfeitTicks.set(stage.matches.of(id), tick),
      timers: { end, close },
    }),
    whatIsWrong: () => [
      ...stage.running().flatMap(({ id }) => (isRanked(id) ? `${id} has not ended` : [])),
      ...database.outbox.flatMap(({ id, name, state }) =>
        name === RATE_EFFECT && state !== 'parked' ? `${id} is not rated` : [],
      ),
    ],
    finish() {
      for (const match of stage.matches.all) {
        const { room, over, setBacks } = match
        const [ending = 'by itself', results] = [endings.get(match), database.resultsOf(room)]
        if (results.length > 1) stage.accuse('match rated twice', room)
        const isOnly = stage.matches.all.filter((other) => other.room === room && other.committedTick > 100).length < 2
        if (ending === 'by itself' || over !== 'ended' || setBacks > 0 || !isOnly) continue
        const gain = results[0]?.changes.find(({ account }) => account === players[0]?.account)?.mu
        if (results.length === 0 && stage.matches.excuses.for(match.key, 'payouts') === 'refused by the database')
          continue
        // Faults can hold a kick back until the room closes. They can also cut the last team off, as can its reload.
        const mayBeAway = !stage.isGentle || match.continued.upgrade > 0
        if (ending === 'kick one team' && !forfeitTicks.has(match) && mayBeAway && undecidedTicks.has(match)) continue
        if (ending === 'kick all' ? gain !== undefined : gain === undefined || gain <= 0)
          stage.accuse('wrong rating', `${room} ended by "${ending}", and player 0 has gained ${gain}`)
      }
    },
    counts: () => ({ ...counts, rated: database.results.length }),
  }
}
