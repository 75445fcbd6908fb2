/** Compares the short way to a client's snapshot message with the plain one, which builds a world for the client. */
import fc from 'fast-check'
import { afterEach, expect, it, vi } from 'vitest'
import { rounds } from '../../../scripts/rounds.ts'
import { DirectView } from '../../src/interest/direct-view.ts'
import { InterestLab, type LabOptions } from './interest-lab.ts'

afterEach(() => void vi.restoreAllMocks())

/** Returns the bytes of all messages, and how many took the short way. From `plainTick` on, movers are not predicted. */
function play(options: LabOptions, everyTicks: number, plainTick: number): { messages: string[]; direct: number } {
  const lab = new InterestLab(options)
  const messages: string[] = []
  let direct = 0
  lab.onBody = (input) => {
    if (input.part?.selection !== undefined) direct++
    messages.push(lab.encoder.encodeBody(input).join())
  }
  for (let n = 0; n < 120; n++) {
    lab.step()
    if (lab.tick % everyTicks !== 0) continue
    lab.send((client, _frame, status) => messages.push(`${status} after ${client.bytes} bytes`))
    if (lab.tick < plainTick) continue
    lab.plainTypes[0] = 1
    lab.interest.goPlain(0)
  }
  return { messages, direct }
}

/** Hides all entities of each owner now and then, so that a client can miss some of this player's inputs. */
const hidesSome = (room: object, _viewer: object, entity: object) =>
  ((entity as { owner: number }).owner + (room as InterestLab).tick) % 23 > 2

it('a client gets the same bytes from a selection as from a world that contains only what it may see', () => {
  const rule = fc.record(
    {
      grid: fc.constantFrom(120, 250, 600).map((radius) => ({ x: 'x', y: 'y', radius })),
      always: fc.constantFrom([], ['score']),
      budgetBytesPerSecond: fc.constantFrom(1_500, 4_000, 100_000),
      visible: fc.constant(hidesSome),
    },
    { requiredKeys: ['grid', 'always', 'budgetBytesPerSecond'] },
  )
  const options = fc.record({
    rule,
    seed: fc.nat(1_000_000),
    clients: fc.constant(5),
    loss: fc.constantFrom(0, 0.1, 0.4),
    unrest: fc.constantFrom(0.1, 0.5, 1.5),
    settled: fc.boolean(),
  })
  let direct = 0
  fc.assert(
    fc.property(options, fc.constantFrom(1, 3, 5), fc.constantFrom(60, 1_000), (options, everyTicks, plainTick) => {
      const short = play(options, everyTicks, plainTick)
      const refusal = vi.spyOn(DirectView.prototype, 'fill').mockReturnValue(false)
      const plain = play(options, everyTicks, plainTick)
      refusal.mockRestore()
      expect(plain.direct).toBe(0)
      expect(short.messages).toEqual(plain.messages)
      direct += short.direct
    }),
    { numRuns: rounds(20, 100), seed: 11 },
  )
  expect(direct).toBeGreaterThan(1_000)
})
