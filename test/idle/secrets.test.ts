/** In a room that goes idle, each test plays a match with and without something that the villager may not see. */
import {
  bool,
  defineGame,
  defineRules,
  grid,
  int,
  list,
  ownerOnly,
  press,
  privateInput,
  serverOnly,
  teamOnly,
  textField,
} from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { compareMatches } from '../../tickmesh/src/testing/secret/test-secret.ts'

const night = defineGame({
  id: 'night',
  input: { walks: bool(), aims: privateInput(int(0, 99)), peek: press() },
  entities: {
    role: {
      fields: {
        x: int(0, 99_999),
        victim: ownerOnly(int(0, 9)),
        notes: ownerOnly(list(int(0, 9), 4)),
        pack: teamOnly(int(0, 9)),
        fuse: serverOnly(int(0, 9_999)),
      },
      step(role, input, ctx) {
        if (input.walks) role.x++
        if (input.peek) ctx.command('peeked')
        if (!ctx.predicting && role.fuse > 0) role.fuse -= ctx.tick % 2
      },
    },
  },
  grids: { traps: grid(8, 8, serverOnly(bool())) },
  commands: { peeked: {} },
  messages: { toServer: { say: { text: textField(200) } }, toClient: { whisper: {} } },
})

const rules = defineRules(night, {
  onJoin(room, player) {
    player.team = player.seat === 2 ? 0 : 1
    room.spawn('role', { owner: player.seat })
  },
  commands: { peeked() {} },
  messages: { say() {} },
})
const OPTIONS = { network: { rttMs: 60 }, server: { spectators: {} } }

async function idleVillage(match) {
  const [wolf, villager, mate] = [await match.join(), await match.join(), await match.join()]
  await match.run(3_000)
  const { room } = match
  return { match, room, wolf, villager, mate, role: room.world.role.ownedBy(wolf.seat) }
}

/** `script` gets the village, and whether the secret happens. It may return spectators. */
function expectHidden(script: (village, happens: boolean) => unknown, overrides = {}) {
  async function play(match, happens: boolean) {
    const village = await idleVillage(match)
    const { villager } = village
    const spectator = (await script(village, happens)) ?? []
    // The villager's own message and steps show when the server confirms them, and when it lets the villager rest again.
    villager.send('say')
    await match.run(130)
    villager.hold({ walks: true })
    await match.run(200)
    villager.hold({ walks: false })
    await match.run(500)
    return { villager, spectator }
  }
  return compareMatches(night, rules, { ...OPTIONS, secrets: [false, true], play }, overrides)
}

describe('what a player gets, and when, does not depend on', () => {
  const SECRETS = {
    'an ownerOnly field': ({ role }) => Object.assign(role, { victim: 2 }),
    'an ownerOnly list': ({ role }) => role.notes.push(2),
    'a teamOnly field': ({ role }) => Object.assign(role, { pack: 2 }),
    'a serverOnly field that makes a step read the tick': ({ role }) => Object.assign(role, { fuse: 999 }),
    'a serverOnly grid': ({ room }) => room.world.traps.set(1, 1, true),
    'the team of another player': ({ room }) => Object.assign(room.players.get(3), { team: 2 }),
    'a private input': ({ wolf }) => wolf.hold({ aims: 7 }),
    'a press that sends a command': ({ wolf }) => wolf.press('peek'),
    'a message to another player': ({ room }) => room.send(room.players.get(1), 'whisper'),
    'many messages of another player': ({ wolf }) => {
      for (let n = 0; n < 40; n++) wolf.send('say', { text: 'a'.repeat(200) })
    },
  }

  for (const [n, [name, secret]] of Object.entries(SECRETS).entries())
    it(name, { tags: n === 0 ? [] : ['long'] }, () =>
      expectHidden((village, happens) => void (happens && village.room.call(() => secret(village)))),
    )

  it('a secret, by way of the prior that the server learns later', { tags: ['long'] }, () =>
    expectHidden(async ({ match, room, role, wolf }, happens) => {
      room.call(() => (role.victim = happens ? 2 : 0))
      await match.run(1_000)
      wolf.hold({ walks: true })
      await match.run(12_000)
    }),
  )

  it.each(['private inputs', 'messages'])(
    '%s that would make a room group its ticks, or stop that',
    { tags: ['long'] },
    (kind) =>
      expectHidden(
        async ({ match, wolf, villager }, happens) => {
          for (let tick = 0; tick < 150; tick++) {
            villager.hold({ walks: tick % 2 === 0 })
            if (kind === 'private inputs' && happens) wolf.hold({ aims: tick % 100 })
            if (kind === 'messages') wolf.hold({ walks: tick % 2 === 0 })
            if (kind === 'messages' && happens && tick % 10 === 0) wolf.send('say')
            await match.run(1000 / 60)
          }
        },
        { groupsTicks: true },
      ),
  )
})

it('a message that arrives just before a late timer has the same tick, whether or not a secret keeps the room awake', async () => {
  const tickWith = async (fuse: number) => {
    let handledIn = 0
    const rules = defineRules(night, {
      onJoin: (room, { seat }) => void room.spawn('role', { owner: seat, fuse }),
      commands: { peeked() {} },
      messages: {
        say(room) {
          handledIn = room.tick
        },
      },
    })
    // Each timer of the server is 2 ms late.
    const tapTimer = (run) => () => lab.scheduler.at(lab.scheduler.now() + 2, run)
    const lab = new Lab({ seed: 1, game: night, rules, tapTimer })
    const villager = await lab.join({ path: { rttMs: 0 }, displayHz: 0 })
    await lab.run(3_000)
    const { time } = lab.host.runner.roomNamed('main')
    await lab.run(time.dueMs(240) + 1 - lab.scheduler.now())
    villager.send('say')
    await lab.run(100)
    return handledIn
  }
  expect([await tickWith(0), await tickWith(9_999)]).toEqual([241, 241])
})

it('a spectator gets the same with and without a secret', { tags: ['long'] }, () =>
  expectHidden(async ({ match, room, role }, happens) => {
    const spectator = await match.spectate()
    await match.run(500)
    if (happens) room.call(() => Object.assign(role, { victim: 2, pack: 2, fuse: 2 }))
    return spectator
  }),
)

it('a secret wakes those who may see it, and then the room rests again', async () => {
  const { match, room, wolf, mate, villager, role } = await idleVillage(testMatch(night, rules, OPTIONS))
  room.call(() => Object.assign(role, { victim: 2, pack: 3, fuse: 5 }))
  await match.run(150)
  const seen = [wolf, mate, villager].map((player) => player.room.debug.server.role.ownedBy(wolf.seat))
  expect(seen.map(({ victim, pack }) => `${victim} ${pack}`)).toEqual(['2 3', '0 3', '0 0'])
  await match.run(1_000)
  expect([role.fuse, room.stats.isResting]).toEqual([0, true])
})
