import { Impairment, impairLink, type Link } from '@tickmesh/shared/internal'
import { describe, expect, it } from 'vitest'
import { PondLab } from './pond-lab.ts'

describe('the option wrapLink of join()', () => {
  it('can simulate a bad network, and is called once for the link', async () => {
    const lab = new PondLab()
    const wrapped: Link[] = []
    const seen: Link[] = []
    const slow = { delayMs: 200 }
    const { room, link } = await lab.join({
      up: {},
      down: {},
      wrapLink: (inner, scheduler) => {
        seen.push(inner)
        const outer = impairLink(inner, scheduler, { out: new Impairment(slow), in: new Impairment(slow) })
        wrapped.push(outer)
        return outer
      },
    })
    expect(seen).toEqual([link])
    expect(wrapped.length).toBe(1)
    await lab.run(5_000)
    expect(room.open).toBe(true)
    expect(room.stats.rttMs).toBeGreaterThan(390)
    const plain = await lab.join({ up: {}, down: {} })
    await lab.run(5_000)
    expect(plain.room.stats.rttMs).toBeLessThan(100)
  })
})
