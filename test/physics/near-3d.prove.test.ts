/** Tests `predict: 'near'` in 3D, with many bodies. */
import { expect, it } from 'vitest'
import { joinPile } from './near-pile.ts'

it('draws 200 crates in each frame without jumps, while two players push through them', async () => {
  const { lab, room } = await joinPile(200)
  const before = new Map<number, readonly [number, number, number]>()
  const counts = new Set<number>()
  let longestStep = 0
  let worstRotation = 0
  await lab.run(1_000)
  room.onFrame((view) => {
    counts.add(view.crate.count)
    for (const { id, x, y, z, qx, qy, qz, qw } of view.crate) {
      const [oldX, oldY, oldZ] = before.get(id) ?? [x, y, z]
      longestStep = Math.max(longestStep, Math.hypot(x - oldX, y - oldY, z - oldZ))
      worstRotation = Math.max(worstRotation, Math.abs(Math.hypot(qx, qy, qz, qw) - 1))
      before.set(id, [x, y, z])
    }
  })
  await lab.run(2_500)
  expect([...counts]).toEqual([200])
  expect(room.stats.rollbacks).toBeGreaterThan(3)
  // Players walk 4.5 cm in a frame.
  expect(longestStep).toBeGreaterThan(0.02)
  expect(longestStep).toBeLessThan(0.15)
  expect(worstRotation).toBeLessThan(0.01)
})
