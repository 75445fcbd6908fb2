/**
 * Like secrets.test.ts, for teams, lists, records, texts and grids: two servers that differ only in what a client may not
 * know must send it the same bytes.
 */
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
} from '@tickmesh/shared'
import { Impairment } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import type { Room, Rules } from '../../src/index.ts'
import { TestServer } from '../raw-client.ts'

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

/** What the client may not know is drawn with the seed `secret`. All else is the same for each seed. */
function rulesWith(secret: number, seat: number, hasInterest: boolean): Rules<Squads> {
  const [known, hidden] = [new SeededRandom(1), new SeededRandom(secret)]
  const hidesFar = hasInterest && seat !== 0
  function setTeams({ players, tick }: Room<Squads>): void {
    for (const player of players.values()) {
      const isInTeam = player.seat === 1 || (player.seat === 2 && isMateAt(tick))
      player.team = isInTeam && seat === 1 ? 5 : hidden.int(0, 4)
    }
  }
  return {
    ...(hasInterest && { interest: { grid: { x: 'x', y: 'y', radius: 30 }, budgetBytesPerSecond: 900 } }),
    onCreate(room) {
      for (let n = 1; n <= 5; n++) room.spawn('agent', { x: n === 3 ? FAR : n })
    },
    onTick(room) {
      const { tick, world } = room
      setTeams(room)
      for (const [n, agent] of [...world.agent].entries()) {
        agent.owner = n === 4 ? ownerAt(tick) : n + 1
        const isOwn = seat === 1 && agent.owner === 1
        const isOfTeam = isOwn || (seat === 1 && agent.owner === 2 && room.players.has(2) && isMateAt(tick))
        const isSeen = !hidesFar || agent.x !== FAR
        // Known values last for some ticks, so that hidden ones often have the same contents as a known one.
        const [plain, secrets] = [valuesOf(new SeededRandom(n + 9 * (tick >> 3))), valuesOf(hidden)]
        Object.assign(agent, (isSeen ? plain : secrets).open, (isOfTeam ? plain : secrets).ofTeam)
        Object.assign(agent, (isOwn ? plain : secrets).own, { fate: secrets.own.bag })
        if (tick % 20 === 0) room.sendToViewers(agent, 'said', { line: agent.name })
      }
      world.ground.set(known.int(0, 20), known.int(0, 20), known.int(0, 99))
      world.ground.set(FAR, 5, (hidesFar ? hidden : known).int(0, 99))
      world.mines.set(hidden.int(0, 255), hidden.int(0, 31), hidden.int(0, 99))
    },
  }
}

/** Returns all that the client in `seat` has received. Seat 0 is a spectator. */
function traffic(secret: number, seat: number, hasInterest: boolean, loss: number) {
  const server = new TestServer(squads, rulesWith(secret, seat, hasInterest), { spectators: {} })
  const watched = server.connect({}, new Impairment({ seed: 5, loss }), loss === 0)
  if (seat === 1) watched.hello()
  server.run(100)
  const others = Array.from({ length: 4 - seat }, () => server.join())
  if (seat === 0) watched.hello({ spectate: 0 })
  server.run(100)
  server.play([watched, ...others], 250, [])
  expect(new Set(watched.statuses)).toEqual(new Set(['ok']))
  expect(watched.statuses.length).toBeGreaterThan(50)
  return watched.received.map((bytes) => bytes.join())
}

describe.each([
  ['a player', 1, false, 0],
  ['a player with interest and loss', 1, true, 0.1],
  ['a spectator', 0, true, 0],
])('the bytes that %s gets', (_, seat, hasInterest, loss) => {
  it('do not depend on other teams, nor on hidden lists, records, texts and cells', () => {
    expect(traffic(2, seat, hasInterest, loss)).toEqual(traffic(3, seat, hasInterest, loss))
  })
})
