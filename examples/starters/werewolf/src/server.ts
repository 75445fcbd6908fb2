/** The rules, which only the server runs: nights and days follow each other until one side has won. */
import { addChatLine, defineRules, type RulesPlayerOf, type RulesRoomOf, withWaitingRoom } from 'tickmesh'
import { game, MIN_CAST, TICK_RATE } from './game.ts'
import { type Member, village } from './state.ts'

export { game }
export const options = { lobby: true }

type Room = RulesRoomOf<typeof game>

const SECONDS = { night: 60, day: 180, onlyBots: 5 }
const BOTS = ['Baker', 'Miller', 'Smith', 'Tailor'].map((name) => ({ name, seat: 0 }))

const werewolf = defineRules(game, {
  state: village,
  onLeave(room, player) {
    const me = room.state.cast.find(({ seat }) => seat === player.seat)
    if (me === undefined) return
    // A bot takes over.
    me.seat = 0
    if (room.state.phase !== 'waiting' && me.isAlive) choose(room, me, room.pick(targetsOf(room, me)))
  },
  messages: {
    choose(room, player, { target, turn }) {
      const { cast, phase } = room.state
      const me = cast.find(({ seat }) => seat === player.seat)
      if (phase === 'waiting' || turn !== room.state.turn || !me?.isAlive) return
      if (targetsOf(room, me).includes(target)) choose(room, me, target)
    },
    say(room, player, { chat, text }) {
      const me = room.state.cast.find(({ seat }) => seat === player.seat)
      if (room.state.phase !== 'waiting' && !me?.isAlive) return
      if (chat === 'village' || me?.role === 'wolf') addChatLine(room.state.chats[chat], player.attributes.name, text)
    },
  },
  timers: { endPhase },
})

export const rules = withWaitingRoom(werewolf, {
  isWaiting: (room) => room.state.phase === 'waiting',
  start: deal,
  // The host can also remove a troll in mid-game. A bot takes over.
  mayKick: () => true,
})

function deal(room: Room, players: RulesPlayerOf<typeof game>[]): void {
  const humans = players.map(({ seat, attributes }) => ({ name: attributes.name, seat }))
  const parts = [...humans, ...BOTS].slice(0, Math.max(humans.length, MIN_CAST))
  const wolves = Math.floor((parts.length + 1) / 4)
  const roles = room.shuffle(parts.map((_, i) => (i < wolves ? 'wolf' : i === wolves ? 'seer' : 'villager')))
  room.state.cast = parts.map((part, index) => {
    const role = roles[index] ?? 'villager'
    return { ...part, role, isAlive: true, isSeen: false, choice: -1 }
  })
  Object.assign(room.state, { victim: -1, winner: '' })
  room.state.chats.wolves = []
  startPhase(room, 'night')
}

function startPhase(room: Room, phase: 'night' | 'day'): void {
  const { cast, turn } = room.state
  const seconds = SECONDS[cast.some(({ isAlive, seat }) => isAlive && seat > 0) ? phase : 'onlyBots']
  Object.assign(room.state, { phase, turn: (turn + 1) % 65_536, endTick: room.tick + seconds * TICK_RATE })
  room.schedule('endPhase', seconds * 1000)
  for (const member of cast) member.choice = member.isAlive && !member.seat ? room.pick(targetsOf(room, member)) : -1
}

/** Villagers pick somebody at night, too. Otherwise the night's length would give the others away. */
function choose(room: Room, me: Member, target: number): void {
  me.choice = target
  if (room.state.cast.every(({ isAlive, choice }) => !isAlive || choice >= 0)) endPhase(room)
}

function endPhase(room: Room): void {
  room.unschedule('endPhase')
  const { cast, phase } = room.state
  const seen = cast[cast.find(({ role }) => role === 'seer')?.choice ?? -1]
  if (seen && phase === 'night') seen.isSeen = true
  const voters = cast.filter(({ role }) => phase === 'day' || role === 'wolf')
  const votes = cast.map((_, index) => voters.filter(({ choice }) => choice === index).length)
  const leaders = [...votes.keys()].filter((index) => votes[index] === Math.max(1, ...votes))
  // Chance settles a tie among the wolves. A tie in the village spares everybody.
  room.state.victim = leaders.length === 1 || (phase === 'night' && leaders.length > 1) ? room.pick(leaders) : -1
  const victim = cast[room.state.victim]
  if (victim) victim.isAlive = false
  const living = cast.filter(({ isAlive }) => isAlive)
  const wolves = living.filter(({ role }) => role === 'wolf').length
  if (wolves > 0 && 2 * wolves < living.length) startPhase(room, phase === 'night' ? 'day' : 'night')
  else Object.assign(room.state, { phase: 'waiting', winner: wolves > 0 ? 'wolves' : 'village' })
}

/** A member may pick any other living member. At night, a wolf may not pick a wolf. */
function targetsOf({ state }: Room, me: Member): number[] {
  const isPack = ({ role }: Member) => state.phase === 'night' && role === 'wolf' && me.role === 'wolf'
  return state.cast.flatMap((other, index) => (other.isAlive && other !== me && !isPack(other) ? [index] : []))
}
