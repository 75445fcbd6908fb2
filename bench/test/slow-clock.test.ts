import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'

const slowClock = new URL('../src/release/slow-clock.ts', import.meta.url).href

it('a slowed process sees its timers fire on time, although they take longer', () => {
  const script = `
    import { setTimeout as wait } from 'node:timers/promises'
    import { slowDown } from '${slowClock}'
    slowDown({ factor: 4, sinceMs: Date.now() })
    const clocks = () => [Number(process.hrtime.bigint()) / 1e6, performance.now(), Date.now()]
    const before = clocks()
    await wait(50)
    await new Promise((resolve) => setTimeout(resolve, 50))
    console.log(JSON.stringify(clocks().map((ms, at) => ms - before[at])))`
  const printed = execFileSync(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script])
  const [realMs, ownMs, wallMs] = JSON.parse(String(printed))
  expect(ownMs).toBeGreaterThan(90)
  expect(Math.round(realMs / ownMs)).toBe(4)
  expect(Math.round(realMs / wallMs)).toBe(4)
})
