/** Each test plays a match twice, with and without something that the villager may not see, and compares all that it gets. */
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
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { LinkSniffer } from '../../tickmesh/src/commands/bench/link-sniffer.ts'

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

async function play(secret: (match) => unknown, options = {}) {
  const rules = defineRules(night, {
    onJoin(room, player) {
      player.team = player.seat === 2 ? 0 : 1
      room.spawn('role', { owner: player.seat })
    },
    commands: { peeked() {} },
    messages: { say() {} },
  })
  const lab = new Lab({ seed: 1, game: night, rules, spectators: {}, ...options })
  const got: string[] = []
  const tapServer = (link) =>
    new LinkSniffer(link, { onSend: (bytes) => void got.push(`${lab.scheduler.now().toFixed(3)} ${bytes.join()}`) })
  const held = { wolf: { aims: 0, walks: false }, villager: { walks: false } }
  const page = { path: { rttMs: 60 }, displayHz: 0 }
  const wolf = await lab.join({ ...page, sample: () => held.wolf })
  const villager = await lab.join({ ...page, sample: () => held.villager, tapServer })
  const mate = await lab.join(page)
  const room = lab.host.rooms.get('main')
  await lab.run(3_000)
  const match = { lab, room, held, wolf, villager, mate, role: room.world.role.ownedBy(wolf.seat), tapServer }
  await secret(match)
  // The villager's own message and steps show when the server confirms them, and when it lets the villager rest again.
  villager.send('say')
  await lab.run(130)
  held.villager.walks = true
  await lab.run(200)
  held.villager.walks = false
  await lab.run(1_500)
  return { got, ...match }
}

describe('what a player gets, and when, does not depend on', () => {
  const SECRETS = {
    'an ownerOnly field': ({ role }) => Object.assign(role, { victim: 2 }),
    'an ownerOnly list': ({ role }) => role.notes.push(2),
    'a teamOnly field': ({ role }) => Object.assign(role, { pack: 2 }),
    'a serverOnly field that makes a step read the tick': ({ role }) => Object.assign(role, { fuse: 999 }),
    'a serverOnly grid': ({ room }) => room.world.traps.set(1, 1, true),
    'the team of another player': ({ room }) => Object.assign(room.players.get(3), { team: 2 }),
    'a private input': ({ held }) => Object.assign(held.wolf, { aims: 7 }),
    'a press that sends a command': ({ wolf }) => wolf.press('peek'),
    'a message to another player': ({ room }) => room.send(room.players.get(1), 'whisper'),
    'many messages of another player': ({ wolf }) => {
      for (let n = 0; n < 40; n++) wolf.send('say', { text: 'a'.repeat(200) })
    },
  }
  let usual: ReturnType<typeof play> | undefined

  for (const [n, [name, secret]] of Object.entries(SECRETS).entries())
    it(name, { tags: n === 0 ? [] : ['long'] }, async () => {
      usual ??= play(() => {})
      expect((await play(secret)).got).toEqual((await usual).got)
    })

  it('a secret, by way of the prior that the server learns later', { tags: ['long'] }, async () => {
    const gotWith = async (victim: number) => {
      const { got } = await play(async ({ lab, role, held }) => {
        role.victim = victim
        await lab.run(1_000)
        held.wolf.walks = true
        await lab.run(12_000)
      })
      return got
    }
    expect(await gotWith(2)).toEqual(await gotWith(0))
  })

  it('private inputs or messages that would make a room group its ticks, or stop that', {
    tags: ['long'],
  }, async () => {
    const gotWith = async (isAiming: boolean, aimers: 'wolf' | 'all', says = false) => {
      const { got } = await play(
        async ({ lab, held, wolf }) => {
          for (let tick = 0; tick < 150; tick++) {
            held.villager.walks = tick % 2 === 0
            if (isAiming) held.wolf.aims = tick % 100
            if (aimers === 'all') held.wolf.walks = tick % 2 === 0
            if (says && tick % 10 === 0) wolf.send('say')
            await lab.run(1000 / 60)
          }
        },
        { groupsTicks: true },
      )
      return got
    }
    expect(await gotWith(true, 'wolf')).toEqual(await gotWith(false, 'wolf'))
    expect(await gotWith(false, 'all', true)).toEqual(await gotWith(false, 'all'))
  })
})

it('a spectator gets the same with and without a secret', { tags: ['long'] }, async () => {
  const gotWith = async (victim: number) => {
    const { got } = await play(async ({ lab, role, tapServer }) => {
      await lab.join({ path: { rttMs: 60 }, displayHz: 0, spectateMs: 0, tapServer })
      await lab.run(500)
      Object.assign(role, { victim, pack: victim, fuse: victim })
    })
    return got
  }
  expect(await gotWith(2)).toEqual(await gotWith(0))
})

it('a secret wakes those who may see it, and then the room rests again', async () => {
  const { lab, room, wolf, mate, villager, role } = await play(() => {})
  Object.assign(role, { victim: 2, pack: 3, fuse: 5 })
  await lab.run(150)
  const seen = [wolf, mate, villager].map(({ debug }) => debug.server.role.ownedBy(wolf.seat))
  expect(seen.map(({ victim, pack }) => `${victim} ${pack}`)).toEqual(['2 3', '0 3', '0 0'])
  await lab.run(1_000)
  expect([role.fuse, room.stats.isResting]).toEqual([0, true])
})
