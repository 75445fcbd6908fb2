/** Each test plays a match twice, with and without something that the villager may not see, and compares all that it gets. */
import { packControl } from '@tickmesh/shared/internal'
import {
  bool,
  button,
  defineGame,
  defineRules,
  entityRef,
  fixed,
  grid,
  int,
  level,
  list,
  ownerOnly,
  press,
  privateInput,
  publicInput,
  serverOnly,
  stick,
  teamOnly,
  textField,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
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
      expect((await play((scene) => scene.room.call(() => secret(scene)))).got).toEqual((await usual).got)
    })

  it('a secret, by way of the prior that the server learns later', { tags: ['long'] }, async () => {
    const gotWith = async (victim: number) => {
      const { got } = await play(async ({ lab, room, role, held }) => {
        room.call(() => (role.victim = victim))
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

it('a spectator gets the same with and without a secret', { tags: ['long'] }, async () => {
  const gotWith = async (victim: number) => {
    const { got } = await play(async ({ lab, room, role, tapServer }) => {
      await lab.join({ path: { rttMs: 60 }, displayHz: 0, spectateMs: 0, tapServer })
      await lab.run(500)
      room.call(() => Object.assign(role, { victim, pack: victim, fuse: victim }))
    })
    return got
  }
  expect(await gotWith(2)).toEqual(await gotWith(0))
})

it('a secret wakes those who may see it, and then the room rests again', async () => {
  const { lab, room, wolf, mate, villager, role } = await play(() => {})
  room.call(() => Object.assign(role, { victim: 2, pack: 3, fuse: 5 }))
  await lab.run(150)
  const seen = [wolf, mate, villager].map(({ debug }) => debug.server.role.ownedBy(wolf.seat))
  expect(seen.map(({ victim, pack }) => `${victim} ${pack}`)).toEqual(['2 3', '0 3', '0 0'])
  await lab.run(1_000)
  expect([role.fuse, room.stats.isResting]).toEqual([0, true])
})

const place = fixed(0, 1000, 1 / 16)
const physics = physics2d({ reach: 100, topSpeed: 10 })
const MODES = {
  "'own'": { predict: 'own' },
  "'all'": { predict: 'all' },
  'a function': { predict: () => true },
  "'near'": { predict: 'near', hasBody: true },
  "'all', with bodies": { predict: 'all', hasBody: true },
  "'own', with a motion that reads the level": { predict: 'own', readsLevel: true },
}

/** Each spy has a hand, which stays visible while the spy is cloaked. The steps read every input. */
function spiesOf({ predict, hasBody = false, readsLevel = false }) {
  const at = { x: place, y: place }
  const ball = { fields: physics.fields, body: physics.body({ shape: { kind: 'circle', radius: 1 } }) }
  return defineGame({
    id: 'spies',
    maxPlayers: 2,
    predict,
    level: level<{ pace: number }>(),
    input: {
      ...{ move: stick(), wave: publicInput(button()), vote: int(0, 9), agrees: button(), aim: stick() },
      ...{ plan: privateInput(int(0, 9)), play: press({ card: int(0, 9) }), shout: press(), yell: press() },
    },
    events: { footstep: at, shouted: { by: entityRef(), ...at }, vanished: at, yelled: at },
    commands: { shout: { by: entityRef() }, yell: at },
    entities: {
      ...(hasBody && { ball }),
      hand: { fields: at },
      spy: {
        fields: {
          ...{ ...at, isCloaked: bool(), isLoud: bool(), isDoomed: bool(), waves: bool() },
          ...{ choice: ownerOnly(int(0, 999)), note: ownerOnly(int(0, 9)), pact: teamOnly(int(0, 9)) },
          ...{ draws: serverOnly(int(0, 9)), drawn: serverOnly(int(0, 999)) },
        },
        motion(spy, { move }, _dt, map) {
          spy.x += move.x * (readsLevel ? map.pace : 1)
        },
        step(spy, { wave, vote, agrees, aim, plan, play, shout, yell }, ctx) {
          ctx.move(spy)
          spy.waves = wave
          spy.choice = vote + plan + Number(agrees) + Math.round(aim.x + 1) + (play ? play.card : 0)
          if (!ctx.predicting && spy.draws > 0) spy.drawn = Math.floor(ctx.secretRandom() * 999)
          if (spy.isLoud) ctx.emit('footstep', spy)
          if (shout) ctx.command('shout', { by: spy.id })
          if (yell) ctx.command('yell', spy)
          if (!spy.isDoomed) return
          ctx.emit('vanished', spy)
          ctx.despawn(spy)
        },
      },
    },
  })
}

const NEAR = { radius: 300, around: ['spy'] }
const visible = (_room, _viewer, entity) => !entity.isCloaked

/** Returns all that the rival gets. Its client asks for every input, and rests and walks in turns. */
async function spyOn(game, interest: object | undefined, secret: (match) => unknown) {
  const rules = defineRules(game, {
    ...(interest && { interest }),
    onCreate: (room) => room.setLevel({ pace: 1 }),
    onJoin(room, player) {
      player.team = player.seat
      room.spawn('spy', { owner: player.seat, x: 100, y: 100, isCloaked: player.seat === 1 })
      room.spawn('hand', { owner: player.seat, x: 100, y: 100 })
    },
    commands: {
      shout: (room, { by }) => room.emit('shouted', { by, x: 110, y: 100 }),
      yell: (room, position) => room.emit('yelled', position),
    },
  })
  const lab = new Lab({ seed: 1, game, rules, development: false })
  const got: string[] = []
  const links = []
  const held = { spy: {}, rival: { move: { x: 0, y: 0 } } }
  const page = { path: { rttMs: 60 }, displayHz: 0 }
  const client = await lab.join({ ...page, sample: () => held.spy })
  await lab.join({
    ...page,
    sample: () => held.rival,
    tapClient: (link) => links[links.push(link) - 1],
    tapServer: (link) =>
      new LinkSniffer(link, { onSend: (bytes) => void got.push(`${lab.scheduler.now().toFixed(3)} ${bytes.join()}`) }),
  })
  await lab.run(300)
  links[0].send('reliable', packControl({ t: 'held', inputs: 2 ** 32 - 1 }))
  await lab.run(1_200)
  const room = lab.host.rooms.get('main')
  room.call(() => secret({ room, spy: room.world.spy.ownedBy(1), held: held.spy, client }))
  for (const x of [0, 1, 0]) {
    held.rival.move.x = x
    await lab.run(300)
  }
  return got
}

const SECRETS = {
  'a held field': ({ held }) => Object.assign(held, { vote: 7 }),
  'a button': ({ held }) => Object.assign(held, { agrees: true }),
  'a stick': ({ held }) => Object.assign(held, { aim: { x: 1, y: 0 } }),
  'a privateInput': ({ held }) => Object.assign(held, { plan: 7 }),
  'a press with values': ({ client }) => client.press('play', { card: 7 }),
  'an ownerOnly field': ({ spy }) => Object.assign(spy, { note: 7 }),
  'a teamOnly field': ({ spy }) => Object.assign(spy, { pact: 7 }),
  'secretRandom and a serverOnly field': ({ spy }) => Object.assign(spy, { draws: 1 }),
}
const HIDDEN = {
  'the position of a hidden entity': ({ spy }) => Object.assign(spy, { x: 150 }),
  'its events': ({ spy }) => Object.assign(spy, { isLoud: true }),
  'the event of its last tick': ({ spy }) => Object.assign(spy, { isDoomed: true }),
  'an event of the rules that names it': ({ client }) => client.press('shout'),
  'an event of the rules that has only its position': ({ client }) => client.press('yell'),
  'a hidden spawn': ({ room }) => room.spawn('hand', { x: 900 }),
}

describe.each([false, true])('with interest: %s, a rival gets the same bytes whatever the secrets', (hasInterest) => {
  for (const [name, mode] of Object.entries(MODES))
    it(`with predict: ${name}`, { tags: ['long'] }, async () => {
      const game = spiesOf(mode)
      const interest = hasInterest ? { grid: NEAR, visible } : undefined
      const usual = (await spyOn(game, interest, () => {})).join()
      const shows = async (secret) => (await spyOn(game, interest, secret)).join() !== usual
      const leaked: string[] = []
      for (const [kind, secret] of Object.entries({ ...SECRETS, ...(hasInterest && HIDDEN) }))
        if (await shows(secret)) leaked.push(kind)
      expect(leaked).toEqual([])
      // The control: what is public does change the bytes.
      expect(await shows(({ held }) => Object.assign(held, { wave: true, move: { x: 1, y: 0 } }))).toBe(true)
    })
})

describe('with interest, a rival gets the same bytes', { tags: ['long'] }, () => {
  const game = spiesOf({ predict: 'own' })
  const gotWith = async (interest: object, secret) => (await spyOn(game, interest, secret)).join()

  it('wherever a hidden entity is near a bullet that the rules have spawned for that rival', async () => {
    const hiding = (x: number) =>
      gotWith({ grid: NEAR }, ({ room }) => [room.spawn('hand', { owner: 2, x: 900 }), room.spawn('hand', { x })])
    expect(await hiding(950)).toBe(await hiding(800))
    await expect(gotWith({ grid: { x: 'x', y: 'y', radius: 300 } }, () => {})).rejects.toThrow('which entities see')
  })

  it.each([
    ['cloaked, in a game without a grid', { visible }, 100],
    ['just out of view', { grid: NEAR }, 430],
  ])('if the rules emit the position of an entity that is %s', async (_, interest, x) => {
    const yelling = (yells: boolean) =>
      gotWith(interest, ({ room }) => {
        const spy = room.spawn('spy', { x, y: 100, isCloaked: true })
        if (yells) room.emit('yelled', spy)
      })
    expect(await yelling(true)).toBe(await yelling(false))
  })

  it('whatever hidden entity the rules have spawned before a visible one, whose id only counts it', async () => {
    const after = (type?: string, values?: object) =>
      gotWith({ grid: NEAR, visible }, ({ room }) => [type && room.spawn(type, values), room.spawn('hand')])
    const afterHand = await after('hand', { x: 900 })
    expect(await after('spy', { x: 100, isCloaked: true })).toBe(afterHand)
    expect(await after()).not.toBe(afterHand)
  })
})
