/** Lists, records, texts and grids that a client may not know change in every tick, and so do teams and owners. */
import type { Room, Rules } from '@tickmesh/server'
import {
  defineGame,
  fixed,
  grid,
  int,
  list,
  ownerOnly,
  record,
  SeededRandom,
  serverOnly,
  teamOnly,
  text,
  textField,
} from 'tickmesh'
import { testSecret } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const place = fixed(0, 255, 1 / 16)
const code = () => int(0, 9999)
const squads = defineGame({
  id: 'squads',
  maxPlayers: 4,
  input: {},
  messages: { toClient: { said: { line: text(40) } } },
  grids: { ground: grid(256, 32, int(0, 99)), mines: grid(256, 32, serverOnly(int(0, 99))) },
  entities: {
    agent: {
      max: 8,
      fields: {
        x: place,
        y: place,
        name: textField(40),
        trail: list(code(), 16),
        life: teamOnly(code()),
        plan: teamOnly(list(record({ to: code() }), 16)),
        goal: teamOnly(record({ to: code() })),
        word: teamOnly(textField(40)),
        bag: ownerOnly(list(code(), 16)),
        diary: ownerOnly(textField(40)),
        fate: serverOnly(list(code(), 16)),
      },
    },
  },
})
type Squads = NonNullable<typeof squads.shape>

/** The client has seat 1. Seat 2 is its teammate now and then, and the fifth agent changes hands. */
const isMateAt = (tick: number) => tick % 100 < 50
const ownerAt = (tick: number) => Math.floor(tick / 35) % 5
/** With interest, the client sees the first two chunks of a grid at most, and no stranger at FAR. */
const FAR = 250

function valuesOf(random: SeededRandom) {
  const numbers = () => Array.from({ length: random.int(0, 5) }, () => random.int(0, 2))
  const [open, ofTeam, own] = [numbers(), numbers(), numbers()]
  return {
    open: { name: open.join(''), trail: open },
    ofTeam: {
      life: ofTeam.length,
      plan: ofTeam.map((to) => ({ to })),
      goal: { to: ofTeam[0] ?? 0 },
      word: ofTeam.join(''),
    },
    own: { bag: own, diary: own.join('') },
  }
}

/** What the client may not know is drawn from `hidden`, and all else from `known`. Seat 0 is a spectator. */
function rulesWith(
  random: Record<'known' | 'hidden', SeededRandom>,
  seat: number,
  hasInterest: boolean,
): Rules<Squads> {
  function setTeams({ players, tick }: Room<Squads>): void {
    for (const player of players.values()) {
      const isInTeam = player.seat === 1 || (player.seat === 2 && isMateAt(tick))
      player.team = isInTeam && seat === 1 ? 5 : random.hidden.int(0, 4)
    }
  }
  return {
    ...(hasInterest && {
      interest: {
        grid: { x: 'x', y: 'y', radius: 30 },
        budgetBytesPerSecond: 900,
        ...(seat === 0 && { center: () => ({ x: 0, y: 0 }) }),
      },
    }),
    onCreate(room) {
      for (let n = 1; n <= 5; n++) room.spawn('agent', { x: n === 3 ? FAR : n })
    },
    onTick(room) {
      const { tick, world } = room
      const { known, hidden } = random
      setTeams(room)
      for (const [n, agent] of [...world.agent].entries()) {
        agent.owner = n === 4 ? ownerAt(tick) : n + 1
        const isOwn = seat === 1 && agent.owner === 1
        const isOfTeam = isOwn || (seat === 1 && agent.owner === 2 && room.players.has(2) && isMateAt(tick))
        const isSeen = !hasInterest || agent.x !== FAR
        // Known values last for some ticks, so that hidden ones often have the same contents as a known one.
        const [plain, secrets] = [valuesOf(new SeededRandom(n + 9 * (tick >> 3))), valuesOf(hidden)]
        Object.assign(agent, (isSeen ? plain : secrets).open, (isOfTeam ? plain : secrets).ofTeam)
        Object.assign(agent, (isOwn ? plain : secrets).own, { fate: secrets.own.bag })
        if (tick % 20 === 0) room.sendToViewers(agent, 'said', { line: agent.name })
      }
      world.ground.set(known.int(0, 20), known.int(0, 20), known.int(0, 99))
      world.ground.set(FAR, 5, (hasInterest ? hidden : known).int(0, 99))
      world.mines.set(hidden.int(0, 255), hidden.int(0, 31), hidden.int(0, 99))
    },
  }
}

it.each([
  ['a player', 1, false, 0],
  ['a player with interest and loss', 1, true, 0.1],
  ['a spectator', 0, false, 0],
  ['a spectator with interest', 0, true, 0],
])(
  'the bytes that %s gets do not depend on other teams, nor on hidden lists, records, texts and cells',
  (_, seat, hasInterest, loss) => {
    const random = { known: new SeededRandom(0), hidden: new SeededRandom(0) }
    return testSecret(squads, rulesWith(random, seat, hasInterest), {
      secrets: [2, 3],
      async play(match, seed) {
        Object.assign(random, { known: new SeededRandom(1), hidden: new SeededRandom(seed) })
        const player = await match.join({ network: { loss, link: loss > 0 ? 'webrtc' : 'websocket' } })
        for (let n = 0; n < 3; n++) await match.join()
        const observer = seat === 0 ? await match.spectate() : player
        await match.run(3_000)
        expect(observer.state('agent').length).toBeGreaterThan(2)
        return observer
      },
    })
  },
)
