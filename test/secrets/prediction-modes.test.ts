/** Whatever its client predicts, and even if it asks for every input, a rival gets the same bytes with and without a secret. */
import {
  bool,
  button,
  defineGame,
  defineRules,
  entityRef,
  fixed,
  int,
  level,
  ownerOnly,
  press,
  privateInput,
  publicInput,
  serverOnly,
  stick,
  teamOnly,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { describe, expect, it } from 'vitest'
import { compareMatches } from '../../tickmesh/src/testing/secret/test-secret.ts'
import { asksForAllInputs } from './asks-for-all-inputs.ts'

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

/** Compares a match for each of `secrets`. The rival rests and walks in turns. */
function spyOn(game, interest: object | undefined, secrets: Record<string, (scene) => unknown>) {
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
  async function play(match, name: string) {
    const [client, rival] = [await match.join(), await match.join()]
    await match.run(1_500)
    const { room } = match
    room.call(() => secrets[name]({ room, spy: room.world.spy.ownedBy(1), client }))
    for (const x of [0, 1, 0]) {
      rival.hold({ move: { x, y: 0 } })
      await match.run(300)
    }
    return { rival }
  }
  const options = { network: { rttMs: 60 }, secrets: Object.keys(secrets), play }
  return compareMatches(game, rules, options, { development: false, tapServer: asksForAllInputs })
}

const nothing = () => {}
const SECRETS = {
  'a held field': ({ client }) => client.hold({ vote: 7 }),
  'a button': ({ client }) => client.hold({ agrees: true }),
  'a stick': ({ client }) => client.hold({ aim: { x: 1, y: 0 } }),
  'a privateInput': ({ client }) => client.hold({ plan: 7 }),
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
      await spyOn(game, interest, { nothing, ...SECRETS, ...(hasInterest && HIDDEN) })
      // The control: what is public does change the bytes.
      const waves = ({ client }) => client.hold({ wave: true, move: { x: 1, y: 0 } })
      await expect(spyOn(game, interest, { nothing, waves })).rejects.toThrow('can tell')
    })
})

describe('with interest, a rival gets the same bytes', { tags: ['long'] }, () => {
  const game = spiesOf({ predict: 'own' })

  it('wherever a hidden entity is near a bullet that the rules have spawned for that rival', async () => {
    const hidingAt =
      (x: number) =>
      ({ room }) => [room.spawn('hand', { owner: 2, x: 900 }), room.spawn('hand', { x })]
    const secrets = { near: hidingAt(950), farther: hidingAt(800) }
    await spyOn(game, { grid: NEAR }, secrets)
    await expect(spyOn(game, { grid: { x: 'x', y: 'y', radius: 300 } }, secrets)).rejects.toThrow('which entities see')
  })

  it.each([
    ['cloaked, in a game without a grid', { visible }, 100],
    ['just out of view', { grid: NEAR }, 430],
  ])('if the rules emit the position of an entity that is %s', (_, interest, x) => {
    const hide = (room, note: number) => room.spawn('spy', { x, y: 100, isCloaked: true, note })
    return spyOn(game, interest, {
      silent: ({ room }) => hide(room, 0),
      yells: ({ room }) => room.emit('yelled', hide(room, 1)),
    })
  })
})
