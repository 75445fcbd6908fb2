/** Named matches of spy-match.ts. In each, the rival and a spectator must get the same bytes with and without the secret. */
import { describe, expect, it } from 'vitest'
import type { Design } from './spy-game.ts'
import { type Move, type Plan, playPlan } from './spy-match.ts'

const DESIGN: Design = { predict: 'own', snapshotRate: 20, hasGrid: true, hasVisible: true, hasHears: true }
const LONG = { tags: ['long'] }
type Name = Move['name']

/** The moves follow each other at once, so that they share a tick or a snapshot. */
const atOnce = (...names: Name[]): Move[] => names.map((name) => ({ name, thenMs: 0 }))
const slowly = (...names: Name[]): Move[] => names.map((name) => ({ name, thenMs: 150 }))

function play(
  moves: Move[],
  design: Partial<Design> = {},
  plan: Partial<Plan> = {},
  check?: Parameters<typeof playPlan>[1],
) {
  const all = [...slowly('spectate'), ...moves, ...slowly('wait', 'wait')]
  return playPlan({ design: { ...DESIGN, ...design }, moves: all, ...plan }, check)
}

describe('a spectator learns nothing', () => {
  it('of a ghost, whom only the private state marks', () =>
    play(slowly('die', 'sneak', 'footstep', 'whisper', 'named', 'toViewers', 'role'), {}, {}, ({ spectators, spy }) => {
      expect(spectators[0]?.state('hero').map(({ owner }) => owner)).toEqual([1])
      expect(spy.events('whisper').length).toBe(spy.events('footstep').length)
    }))

  it('of what is beyond its radius', LONG, () =>
    play(slowly('vent', 'sneak', 'footstep', 'hiddenCoin', 'ringingCoin'), { hasVisible: false }),
  )

  it('if it has a delay, and the hidden player has appeared in the present', LONG, () =>
    play([{ name: 'spectate', values: [0, 8] }, ...slowly('cloak', 'sneak', 'footstep', 'uncloak')]),
  )

  it('if it arrives later, or reconnects', LONG, () =>
    play([
      ...slowly('die', 'footstep', 'hiddenTrap'),
      { name: 'spectate', values: [0, 8] },
      ...slowly('footstep', 'reconnect'),
    ]),
  )
})

describe('the ids of visible entities do not count', () => {
  const HIDDEN: [string, Name][] = [
    ['coins of the rules', 'hiddenCoin'],
    ['traps of the rules', 'hiddenTrap'],
    ['bullets of the rules', 'hiddenSpark'],
    ['traps of a command after a press', 'layByPress'],
    ['traps of a command without a press', 'layByStep'],
    ['bullets of a step with a press', 'shootByPress'],
    ['bullets of a step without a press', 'shootByStep'],
  ]
  const VISIBLE = [...atOnce('coin', 'trap', 'spark', 'spyShoots'), ...slowly('spyFires', 'fire', 'coin', 'join')]

  for (const [n, [what, name]] of HIDDEN.entries())
    it(`hidden ${what}`, n === 0 ? {} : LONG, async () => {
      await play([...slowly('coin', 'spyFires', name, name), ...atOnce(name), ...VISIBLE], {}, {}, ({ rival }) =>
        expect([rival.state('coin').length, rival.state('trap').length, rival.events('shot').length]).toEqual([
          3, 1, 4,
        ]),
      )
    })

  it.each(['own', 'all'] as const)('the shots of a player while it was hidden, with predict: %s', LONG, (predict) =>
    play(slowly('cloak', 'fireUnseen', 'shootUnseen', 'fireUnseen', 'uncloak', 'spyFires', 'spyShoots'), { predict }),
  )
})

describe.each([
  ['a teleport', 'vent', 'appear', { hasVisible: false }],
  ['a cloak', 'cloak', 'uncloak', { hasGrid: false }],
  ['a change of the private state', 'die', 'uncloak', {}],
] as const)('around %s', (_, vanish, appear, design) => {
  // Each wait puts the moves into another tick between two snapshots.
  const inEachPhase = (moves: Move[]) => [0, 17, 34].flatMap((thenMs): Move[] => [{ name: 'wait', thenMs }, ...moves])

  it(
    'the witness gets the event before it, and nothing of where the player has gone',
    vanish === 'vent' ? {} : LONG,
    () =>
      play(
        inEachPhase([...atOnce('exit', vanish, 'footstep', 'sneak'), ...slowly('wait', appear)]),
        design,
        {},
        ({ rival }) =>
          expect([rival.events('vanished').length, rival.events('arrived').length]).toEqual([
            vanish === 'die' ? 0 : 3,
            0,
          ]),
      ),
  )

  it('a player who appears brings no event from before', LONG, () =>
    play(inEachPhase([...slowly(vanish), ...atOnce('sneak', 'footstep', 'named', appear), ...slowly('wait')]), design),
  )

  it('an absence between two snapshots shows nothing of it', LONG, () =>
    play(inEachPhase([...atOnce('exit', vanish, 'footstep', 'jump', appear), ...slowly('wait')]), {
      ...design,
      snapshotRate: 10,
    }),
  )

  it('a player who appears does not show how often it has teleported meanwhile', LONG, () =>
    play(slowly(vanish, 'jump', 'wait', appear, 'wait', vanish, 'jump', 'jump', appear), design),
  )

  it('nor does it in a kill cam', LONG, () =>
    play(slowly('join', vanish, 'jump', 'footstep', 'watch', appear, 'wait'), design),
  )

  it('a client that reconnects gets no event that it would not have got at once', LONG, () =>
    play([...slowly(vanish), ...atOnce('footstep', 'named', 'whisper', appear, 'reconnect')], design),
  )
})

describe.each(['own', 'all', 'heroes'] as const)('with predict: %s, a modified client learns nothing', (predict) => {
  it('of the public inputs and presses of a hidden player', LONG, () =>
    play(slowly('walk', 'die', 'walkUnseen', 'vote', 'play', 'fireUnseen', 'appear', 'stop'), { predict }),
  )

  it('of the other inputs and presses of a visible player', LONG, () =>
    play(slowly('vote', 'play', 'draw', 'walk', 'spyShoots'), { predict, hasGrid: false, hasVisible: false }),
  )
})

it('hidden entities do not change which updates wait for the byte budget', LONG, async () => {
  const moves = slowly('hiddenTrap', 'ringingCoin', 'ringingCoin', 'die', 'sneak', 'takeHidden')
  await play(moves, { budgetBytesPerSecond: 800 }, { crowd: 20 })
  // The control: with this budget, the order of the updates matters.
  await expect(play(moves, { budgetBytesPerSecond: 800, planted: 'priority' }, { crowd: 20 })).rejects.toThrow(
    'can tell',
  )
})
