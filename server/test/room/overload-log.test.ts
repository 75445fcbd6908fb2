import { describe, expect, it } from 'vitest'
import type { LogLine } from '../../src/log/log-line.ts'
import { OverloadLog } from '../../src/room/match/overload-log.ts'

const TICK_MS = 50
const TEN_SECONDS = 200

function busyLog() {
  const lines: LogLine[] = []
  const log = new OverloadLog('main', TICK_MS, (line) => lines.push(line))
  const run = (ticks: number, each = () => {}) => {
    for (let tick = 0; tick < ticks; tick++) {
      each()
      log.endTick()
    }
  }
  return { log, lines, run }
}

describe('a room that cannot keep up', () => {
  it('is logged at once, and then once in ten seconds with how often and how much', () => {
    const { log, lines, run } = busyLog()
    run(TEN_SECONDS, () => log.shifted(2))
    expect(lines).toEqual([
      expect.objectContaining({ level: 'warn', event: 'timeline-shifted', room: 'main' }),
      expect.objectContaining({ level: 'warn', event: 'timeline-shifted', room: 'main' }),
    ])
    expect(lines[0]?.message).toContain('Its ticks now run 100 ms (2 ticks) later.')
    expect(lines[1]?.message).toContain('could not keep up 199 times since the last line like this')
    expect(lines[1]?.message).toContain('Its ticks now run 19900 ms (398 ticks) later.')
    run(2 * TEN_SECONDS)
    expect(lines).toHaveLength(2)
  })

  it('logs where its overload level has got to, and how high it was', () => {
    const { log, lines, run } = busyLog()
    log.levelChanged(1, 1.2)
    log.levelChanged(2, 1.5)
    log.levelChanged(1, 0.5)
    log.levelChanged(0, 0.25)
    run(TEN_SECONDS)
    expect(lines.map(({ level }) => level)).toEqual(['warn', 'warn'])
    expect(lines[0]?.message).toContain('now 1 of 3 (was 0). The load is 1.20')
    expect(lines[1]?.message).toContain('now 0 of 3 (was 1; it changed 3 times, and was 2 at most). The load is 0.25')
    run(TEN_SECONDS)
    log.levelChanged(1, 1.1)
    run(TEN_SECONDS)
    log.levelChanged(0, 0.1)
    expect(lines.slice(2).map(({ level }) => level)).toEqual(['warn', 'info'])
  })
})
