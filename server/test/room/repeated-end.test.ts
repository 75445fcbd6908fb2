/** An ended match that 0.6.0 or earlier stored does not say whether its last hooks have run, so they run again. */
import { expect, it } from 'vitest'
import { ReplicaStateTables } from '../../src/room/backup/replica-state-tables.ts'
import { RepeatedEnd } from '../../src/room/effects/repeated-end.ts'
import { EFFECTS } from '../../src/room/effects/replicated-side-effects.ts'
import { SideEffectQueue } from '../../src/room/effects/side-effect-queue.ts'

/** An effect is written as its number in the last tick, its name and its data. */
function repeat(inKeyframe: string[], afterAwait: string[] = []) {
  const givenUp: string[] = []
  const effects = new SideEffectQueue(
    {},
    {
      id: 'den',
      publicSeed: 0,
      log: ({ message }) => givenUp.push(message),
      timer: { nowMs: () => 0, wakeAt: () => () => {} },
    },
  )
  const stateTables = new ReplicaStateTables()
  for (const [count, name = '', data] of inKeyframe.map((text) => text.split(' ')))
    stateTables.apply([EFFECTS.noteOf({ id: `den/00000000/9/${count}`, tick: 9, name, data })])
  effects.adopt({ stateTables })
  effects.beginEnd(true, new RepeatedEnd(stateTables.rowsOf(EFFECTS)))
  const add = (texts: string[]) => {
    for (const [name = '', data = ''] of texts.map((text) => text.split(' '))) effects.add(9, name, { data, bytes: 1 })
  }
  add(['pay ann', 'pay bob', 'result won'])
  effects.outlive(() => {})
  add(afterAwait)
  return { pending: effects.pending.map(({ id, name, data }) => `${id.at(-1)} ${name} ${data}`), givenUp }
}

it.each([
  ['all', ['0 pay ann', '1 pay bob', '2 result won']],
  ['the first', ['0 pay ann']],
  ['the second', ['1 pay bob']],
  ['the last', ['3 result won']],
  ['one of the tick, and the first', ['0 log end', '1 pay ann']],
])('the hooks start nothing again if the keyframe has %s of their effects', (_, inKeyframe) => {
  expect(repeat(inKeyframe).pending).toEqual(inKeyframe)
})

it('after a keyframe from before the hooks, their effects get the ids that the release gave them', () => {
  expect(repeat(['0 log end']).pending).toEqual(['0 log end', '1 pay ann', '2 pay bob', '3 result won'])
})

it('an effect after an `await` starts unless it is pending', () => {
  const { pending } = repeat(['0 pay ann', '3 mail ann'], ['mail ann', 'mail bob'])
  expect(pending).toEqual(['0 pay ann', '3 mail ann', '4 mail bob'])
})

it('the log has the effects that match only by their name', () => {
  expect(repeat(['0 pay ann']).givenUp).toEqual([])
  expect(repeat(['2 result lost']).givenUp).toHaveLength(3)
})
