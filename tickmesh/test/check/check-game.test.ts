import {
  angle,
  axis2,
  button,
  defineBots,
  defineGame,
  defineRules,
  fixed,
  int,
  press,
  type RulesRoomOf,
  type Shape,
  text,
} from 'tickmesh'
import { physics2d } from 'tickmesh/physics2d'
import { describe, expect, it } from 'vitest'
import { type CheckedGame, checkGame } from '../../src/testing/check/check-game.ts'
import * as tag from '../testing/tag-game.ts'
import * as faulty from './faulty-game/src/game.ts'

type StepContext = { readonly tick: number; readonly predicting: boolean }

/** A game with one player type, whose step is the one to check. */
function gameWith(step: (dot: { x: number; aim: number }, ctx: StepContext) => void) {
  return defineGame({
    id: 'flawed',
    tickRate: 60,
    snapshotRate: 20,
    input: { move: axis2() },
    entities: {
      dot: {
        fields: { x: fixed(0, 100, 1 / 256), aim: angle(12) },
        step(dot, { move }, ctx) {
          dot.x = 50 + move.x
          step(dot, ctx)
        },
      },
    },
  })
}

function rulesFor(game: ReturnType<typeof gameWith>) {
  return defineRules(game, { onJoin: (room, { seat }) => void room.spawn('dot', { owner: seat }) })
}

async function problemsOf<S extends Shape>(checked: CheckedGame<S>, source = ''): Promise<string[]> {
  const found = await checkGame(checked, { seconds: 4, source })
  return found.map(({ level, code, where }) => `${level} ${code} ${where}`)
}

function problemsIn(step: Parameters<typeof gameWith>[0]) {
  const game = gameWith(step)
  return checkGame({ game, rules: rulesFor(game) }, { seconds: 4 })
}

describe('checkGame', () => {
  it('finds nothing in a good game with bots, but notes what its players never reached, if asked', {
    tags: ['long'],
  }, async () => {
    const rules = defineRules(tag.game, { ...tag.rules, timers: { whistle: () => {} } })
    expect(await checkGame({ ...tag, rules }, { seconds: 6, notes: true })).toEqual([
      {
        level: 'note',
        code: 'NOT_REACHED',
        where: 'match',
        message:
          'The players of this check never reached these parts, so it says nothing about them: rules.timers.whistle.',
        remedy: expect.stringContaining('testMatch'),
      },
    ])
  })

  it('names the forbidden function that a step calls, and what to use', { tags: ['long'] }, async () => {
    const [problem, ...others] = await problemsIn((dot) => {
      dot.aim = Math.atan2(1, dot.x)
    })
    expect(others).toEqual([])
    expect(problem).toMatchObject({
      level: 'error',
      code: 'NON_DETERMINISTIC',
      where: 'entities.dot.step',
      message: 'Math.atan2 was called inside a step, but its result may differ between machines.',
      remedy: expect.stringContaining('Import atan2'),
      stack: expect.stringContaining('check-game.test.ts'),
    })
  })

  it('waits for async rules, reports what they reject, and warns of async steps', { tags: ['long'] }, async () => {
    const game = gameWith(() => {})
    const load = () => new Promise((resolve) => setTimeout(resolve, 5))
    const rules = defineRules(game, {
      async onJoin(room, { seat }) {
        await load()
        return () => room.spawn('dot', { owner: seat })
      },
    })
    expect(await problemsOf({ game, rules })).toEqual([])
    const failing = defineRules(game, { ...rules, onLeave: () => Promise.reject(new Error('no database')) })
    expect(await problemsOf({ game, rules: failing })).toEqual(['error ERROR rules.onLeave'])
    const asyncStep = gameWith((() => Promise.resolve()) as () => void)
    const step = { ...asyncStep, entities: asyncStep.entities.map((of) => ({ ...of, step: async () => {} })) }
    expect(await problemsOf({ game: step, rules: rulesFor(asyncStep) })).toContain('warning ASYNC entities.dot.step')
  })

  it('names the field and the value that leaves its range', { tags: ['long'] }, async () => {
    const [, problem] = await checkGame(faulty, { seconds: 4 })
    expect(problem).toMatchObject({
      code: 'OUT_OF_RANGE',
      message: expect.stringMatching(/dot\.x was set to .*, but the field allows 0 to 800/),
    })
  })

  it('finds a step that depends on more than the state of the match', async () => {
    let steps = 0
    const problems = await problemsIn((dot) => {
      dot.x = ++steps % 100
    })
    expect(problems[0]).toMatchObject({
      code: 'NON_DETERMINISTIC',
      message: expect.stringContaining('dot.x of entity'),
    })
  })

  it('finds several mistakes in one match', { tags: ['long'] }, async () => {
    const rules = defineRules(tag.game, {
      ...tag.rules,
      onTick: () => {
        throw new TypeError('no ball')
      },
      onLeave: () => {
        throw new TypeError('no goal')
      },
      messages: {
        rename: (_room, _player, { name }) => {
          if (name.length > 3) throw new TypeError('a long name')
        },
      },
    })
    const bots = defineBots(tag.game, {
      fill: 4,
      play: () => {
        throw new TypeError('no plan')
      },
    })
    const found = await checkGame({ game: tag.game, rules, bots }, { seconds: 3 })
    expect(found.map(({ where }) => where).sort()).toEqual([
      'bots.play',
      'rules.messages.rename',
      'rules.onLeave',
      'rules.onTick',
    ])
  })

  it('lists a line once that fails for many reasons', { tags: ['long'] }, async () => {
    const game = defineGame({
      id: 'words',
      input: {},
      entities: {},
      messages: { toServer: { answer: { json: text(100) }, settings: { json: text(100) } } },
    })
    const read = (json: string) => void JSON.parse(json)
    const rules = defineRules(game, {
      messages: {
        answer: (_room, _player, { json }) => read(json),
        settings: (_room, _player, { json }) => read(json),
      },
    })
    const problems = await checkGame({ game, rules }, { seconds: 30 })
    expect(problems.map(({ message }) => message)).toEqual([expect.stringContaining('SyntaxError')])
  })

  it('says what the rules lack before it plays', async () => {
    expect(await checkGame({ game: tag.game, rules: {} as typeof tag.rules })).toMatchObject([
      { level: 'error', where: 'rules', message: expect.stringContaining('"count"') },
      { level: 'warning', code: 'UNHANDLED_MESSAGE' },
    ])
  })

  it('warns of what is declared and not used, and of fields of the wrong kind', { tags: ['long'] }, async () => {
    const game = defineGame({
      id: 'unused',
      tickRate: 60,
      snapshotRate: 20,
      input: { move: axis2(), jump: press(), crouch: button() },
      messages: { toServer: { chat: { line: text(100) } } },
      entities: {
        car: {
          fields: { x: fixed(0, 100, 1 / 256), heading: fixed(-180, 180, 0.5) },
          step(car, input) {
            car.x = 50 + input.move.x ** 2
            if (input.jump > 0) car.x = 0
          },
        },
        cone: { fields: { x: int(0, 100) } },
      },
    })
    const rules = defineRules(game, { onJoin: (room, { seat }) => void room.spawn('car', { owner: seat }) })
    expect(await problemsOf({ game, rules })).toEqual([
      'warning ANGLE_AS_NUMBER entities.car.fields.heading',
      'warning NON_DETERMINISTIC entities.car.step',
      'warning UNHANDLED_MESSAGE messages.toServer.chat',
      'warning UNUSED_INPUT input.crouch',
      'warning NEVER_SPAWNED entities.cone',
    ])
    expect(await problemsOf({ game, rules }, "room.spawn('cone')")).toHaveLength(4)
  })

  it('names the entity type of which too many were spawned', { tags: ['long'] }, async () => {
    const game = gameWith(() => {})
    const crowded = defineRules(game, {
      onJoin: (room, { seat }) => {
        for (let n = 0; n < 2000; n++) room.spawn('dot', { owner: seat })
      },
    })
    const [problem] = await checkGame({ game, rules: crowded }, { seconds: 1 })
    expect(problem).toMatchObject({
      level: 'error',
      code: 'TOO_LARGE',
      message: expect.stringMatching(/no entity "dot" can be spawned/),
    })
    expect(`${problem?.message} ${problem?.remedy}`).toContain("room.canSpawn('dot')")
  })

  it('warns of a type that only grows, unless the game asks for room', { tags: ['long'] }, async () => {
    const game = gameWith(() => {})
    const onTick = (room: RulesRoomOf<typeof game>) => void (room.tick % 10 === 0 && room.spawn('dot'))
    const checked = { game, rules: { ...rulesFor(game), onTick } }
    expect(await problemsOf(checked)).toEqual(['warning TOO_MANY_ENTITIES entities.dot'])
    expect(await problemsOf(checked, "if (room.canSpawn('dot'))")).toEqual([])
  })

  it('finds a write to an entity that the same call has despawned', { tags: ['long'] }, async () => {
    const game = gameWith(() => {})
    const onTick = (room: RulesRoomOf<typeof game>) => {
      const dot = room.spawn('dot')
      room.despawn(dot)
      dot.x = 1
    }
    expect(await problemsOf({ game, rules: { ...rulesFor(game), onTick } })).toEqual(['error READ_ONLY rules.onTick'])
  })

  it('warns if players own nothing, and if the rules move what players steer', { tags: ['long'] }, async () => {
    const game = gameWith(() => {})
    const unowned = defineRules(game, { onJoin: (room) => void room.spawn('dot') })
    expect(await problemsOf({ game, rules: unowned })).toEqual(['warning NO_OWNER rules.onJoin'])
    const pushing = defineRules(game, {
      ...rulesFor(game),
      onTick: ({ world, tick }) => {
        for (const dot of world.dot) dot.aim = tick / 10
      },
    })
    expect(await problemsOf({ game, rules: pushing })).toEqual(['warning MISPREDICTED rules.onTick'])
  })
})

describe('checkGame, for a game with bodies', () => {
  it('reads onContact, too, and advises to push bodies in steps', { tags: ['long'] }, async () => {
    const physics = physics2d()
    const game = defineGame({
      id: 'pucks',
      input: {},
      entities: {
        puck: {
          fields: { ...physics.fields },
          body: physics.body({ shape: { kind: 'circle', radius: 1 }, drag: 5 }),
          onContact: (puck, { speed }) => physics.torque(puck, speed ** 0.5),
        },
      },
    })
    const rules = defineRules(game, {
      onJoin: (room, { seat }) => void room.spawn('puck', { owner: seat, y: 10 * seat }),
      onTick(room) {
        for (const puck of room.world.puck) physics.force(puck, 50, 0)
      },
    })
    expect(await checkGame({ game, rules }, { seconds: 3 })).toMatchObject([
      { code: 'NON_DETERMINISTIC', where: 'entities.puck.onContact' },
      { code: 'MISPREDICTED', remedy: expect.stringContaining('Push bodies in a step') },
      { code: 'STAYS_MISPREDICTED', where: 'entities.puck.x' },
    ])
  })
})

it('checkGame plays the hooks of rules that are an instance of a class', { tags: ['long'] }, async () => {
  class Rules {
    onTick(): void {
      throw new Error('no such map')
    }
  }
  const problems = await checkGame({ game: gameWith(() => {}), rules: new Rules() }, { seconds: 1 })
  expect(problems).toMatchObject([{ level: 'error', where: 'rules.onTick', message: 'Error: no such map' }])
})
