/** Draws releases and rollbacks, and plays them. */
import * as fc from 'fast-check'
import { DeployScenario, TRAVELS, type Travel } from './deploy-scenario.ts'
import { EDITS, type Edit, edited, FIRST } from './design.ts'

interface Step {
  /** The edits of a new release, or how many releases a rollback goes back. */
  readonly does: readonly Edit[] | number
  readonly travel: Travel
  /** Whether players and worlds get new things afterwards. */
  readonly hasGifts: boolean
}

export const CHANGES = Object.entries(EDITS).flatMap(([change, kinds]) =>
  kinds.map((kind) => ({ change, kind }) as Edit),
)
const edit = fc
  .record({ what: fc.constantFrom(...CHANGES), at: fc.nat(3), isCareful: fc.boolean() })
  .map(({ what, at, isCareful }) => ({ ...what, at, isCareful }))
export const step = fc.record({
  does: fc.oneof(
    { arbitrary: fc.array(edit, { minLength: 1, maxLength: 3 }), weight: 2 },
    { arbitrary: fc.integer({ min: 1, max: 2 }), weight: 1 },
  ),
  travel: fc.constantFrom(...TRAVELS),
  hasGifts: fc.constantFrom(false, true, true),
})

/** Each release builds on the newest one, also after a rollback. In the end, the first one returns, and then the newest. */
export async function play(steps: readonly Step[], count: (what: string) => void): Promise<void> {
  const releases = [FIRST]
  const deployScenario = new DeployScenario(FIRST, count)
  let [running, serial] = [0, 0]
  async function deploy(at: number, travel: Travel, hasGifts: boolean, hasSleepers = false) {
    count(at < running ? 'rollback' : 'release')
    running = at
    await deployScenario.release(releases[at] ?? FIRST, travel)
    await deployScenario.visit({ hasGifts, hasSleepers })
  }
  try {
    await deployScenario.visit({ hasGifts: true, hasSleepers: true })
    for (const { does, travel, hasGifts } of steps) {
      if (typeof does === 'number') {
        if (running > 0) await deploy(Math.max(0, running - does), travel, hasGifts)
        continue
      }
      let design = releases.at(-1) ?? FIRST
      for (const one of does) {
        const next = edited(design, one, ++serial)
        if (next !== undefined) count(`${one.change} ${one.kind}`)
        design = next ?? design
      }
      await deploy(releases.push(design) - 1, travel, hasGifts)
    }
    if (running > 0) await deploy(0, 'ahead', false)
    await deploy(releases.length - 1, 'during the move', false, true)
    deployScenario.finish()
  } catch (error) {
    throw new Error(`In release ${running}, with this log:\n${deployScenario.log.join('\n')}`, { cause: error })
  }
}
