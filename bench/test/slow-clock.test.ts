import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'

const slowClock = new URL('../src/release/slow-clock.ts', import.meta.url).href

// Slowing down cannot be undone, so the test has its own process, with virtual time.
it('with a factor of 4, timers take four times as long, and both clocks run at a quarter of their speed', () => {
  const script = `
    import timers, { setTimeout as wait } from 'node:timers/promises'
    import { slowDown } from '${slowClock}'
    let realMs = 0
    performance.now = Date.now = () => realMs
    timers.setTimeout = (ms) => (realMs += ms)
    globalThis.setTimeout = (_run, ms) => (realMs += ms)
    slowDown({ factor: 4, sinceMs: Date.now() })
    const clocks = () => [realMs, performance.now(), Date.now()]
    const before = clocks()
    wait(50)
    setTimeout(() => {}, 50)
    console.log(JSON.stringify(clocks().map((ms, at) => ms - before[at])))`
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', script])
  const [realMs, ownMs, wallMs] = JSON.parse(String(printed))
  expect(ownMs).toBe(100)
  expect(Math.round(realMs / ownMs)).toBe(4)
  expect(Math.round(realMs / wallMs)).toBe(4)
})
