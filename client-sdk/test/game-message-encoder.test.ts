/** Messages from the server reach the page once and in order, even if links fail or the page listens late. */
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { GameMessageEncoder } from '../src/session/game-message-encoder.ts'
import { pond } from './pond-game.ts'

describe('messages from the server', () => {
  it('do not overtake those that have waited for a listener', async () => {
    const messages = new GameMessageEncoder(pond, 0)
    const got: unknown[] = []
    messages.receive(0, ['first'])
    messages.on('told', ({ words }) => got.push(words))
    messages.receive(0, ['second'])
    await undefined
    messages.receive(0, ['third'])
    expect(got).toEqual(['first', 'second', 'third'])
  })

  it('arrive once and in order, also over links that were opened in advance, even if the server has dropped some', async () => {
    const step = fc.oneof(
      { weight: 8, arbitrary: fc.constant('say' as const) },
      { weight: 6, arbitrary: fc.constant('arrive' as const) },
      { weight: 2, arbitrary: fc.constant('forget' as const) },
      { weight: 1, arbitrary: fc.constant('say hello in advance' as const) },
      { weight: 1, arbitrary: fc.constant('be welcome there' as const) },
      { weight: 1, arbitrary: fc.constant('lose the link' as const) },
    )
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
        const messages = new GameMessageEncoder(pond, 0)
        const got: number[] = []
        messages.on('told', ({ words }) => got.push(Number(words)))
        let said = 0
        let forgotten = 0
        let way: number[] = []
        let prepared = -1
        const arrive = () => {
          const n = way.shift()
          if (n !== undefined) expect(messages.receive(0, [`${n}`])).toBe(true)
        }
        const goOn = (heard: number) => {
          const from = Math.max(heard, forgotten)
          way = Array.from({ length: said - from }, (_, n) => from + n + 1)
          messages.resume(from)
          prepared = -1
        }
        for (const step of steps) {
          if (step === 'say') way.push(++said)
          else if (step === 'arrive') arrive()
          else if (step === 'forget') forgotten = Math.max(forgotten, said - 3)
          else if (step === 'say hello in advance') prepared = messages.heard
          else if (step === 'lose the link') goOn(messages.heard)
          else if (prepared >= 0) goOn(prepared)
        }
        while (way.length > 0) arrive()
        expect(got.every((n, at) => at === 0 || n > (got[at - 1] ?? 0))).toBe(true)
        expect(got.filter((n) => n > forgotten)).toEqual(
          Array.from({ length: said - forgotten }, (_, n) => forgotten + n + 1),
        )
        expect(messages.heard).toBe(said)
      }),
    )
  })

  it('wait by the thousand for a page that listens late, and the console names those that get lost', async () => {
    const warnings: string[] = []
    const messages = new GameMessageEncoder(pond, 0, (problem) => warnings.push(problem))
    for (let n = 0; n < 8_192; n++) messages.receive(0, [`${n}`], 20)
    expect(warnings).toEqual([])
    for (let n = 0; n < 100; n++) messages.receive(0, ['lost'], 20)
    expect(warnings).toEqual([expect.stringContaining('"told"')])
    const got: string[] = []
    messages.on('told', ({ words }) => got.push(String(words)))
    await Promise.resolve()
    expect(got).toEqual(Array.from({ length: 8_192 }, (_, n) => `${n}`))
    messages.receive(0, ['later'], 20)
    expect(got.at(-1)).toBe('later')
  })

  it('wait up to 4 MB', () => {
    const warnings: string[] = []
    const messages = new GameMessageEncoder(pond, 0, (problem) => warnings.push(problem))
    for (let n = 0; n < 40; n++) messages.receive(0, ['x'], 100_000)
    expect(warnings).toEqual([])
    for (let n = 0; n < 4; n++) messages.receive(0, ['x'], 100_000)
    expect(warnings).toHaveLength(1)
  })
})
