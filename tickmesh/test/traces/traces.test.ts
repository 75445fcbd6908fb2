import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { axis, defineGame, int } from '@tickmesh/shared'
import { createLinkPair, VirtualScheduler } from '@tickmesh/shared/internal'
import { afterAll, describe, expect, it } from 'vitest'
import { networkName } from '../../src/bench/grid/game-figures.ts'
import { heatMap } from '../../src/bench/report-page/heat-map.ts'
import { readBenchOptions } from '../../src/cli/bench-options.ts'
import { Lab } from '../../src/testing/lab.ts'
import { testMatch } from '../../src/testing/test-match.ts'
import { loadTrace } from '../../src/traces/load-trace.ts'
import { badNetworkPlugin, networkOptions } from '../../src/vite/bad-network.ts'

const folder = mkdtempSync(join(tmpdir(), 'traces-'))
afterAll(() => rmSync(folder, { recursive: true }))

function file(content: string | Buffer, name = 'trace.txt'): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

describe('a trace file', () => {
  it.each([
    ['plain', '20 30\nx 31.5'],
    ['with comments, tabs and CRLF', '\ufeff# up down\r\n\r\n 20\t30 # calm\r\nX  3.15e+01\r\n'],
    ['as UTF-16', Buffer.from('\ufeff20 30\nx 31.5\n', 'utf16le')],
  ])('is replayed in a loop: %s', (_, content) => {
    const { up, down } = loadTrace(file(content))(1, 1_005)
    expect([1_014, 1_015, 1_025].map((ms) => `${up(ms, 0)} ${down(ms, 0)}`)).toEqual([
      '20 30',
      'Infinity 31.5',
      '20 30',
    ])
  })

  it("in Mahimahi's format delivers 1,500 bytes at each time, and has a file for each direction", () => {
    file('70\n', 'cell.down')
    const { up, down } = loadTrace(file('10\n10\n100\n', 'cell.up'))(1, 0)
    expect([up(0, 1_000), up(0, 2_000), up(0, 1), up(101, 1_500), down(0, 1)]).toEqual([30, 30, 120, 29, 90])
  })

  it.each([
    ['20 20\n\n20\n', 'line 3: "20" does not have two columns'],
    ['0 20 20\n', 'line 1: "0 20 20" does not have two columns'],
    ['20,30\n', 'line 1: "20,30" does not have two columns'],
    ['20 20\n-1 20\n', 'line 2: "-1 20" has a value that is not a delay'],
    ['20 1.2.3\n', 'line 1: "20 1.2.3" has a value'],
    ['5\n9\n7\n', 'line 3: "7" is earlier than the 9'],
    ['5\n9.5\n', 'line 2: "9.5" is not one whole number'],
    ['1700000000000\n', 'line 1: "1700000000000" follows a gap'],
    ['0\n0\n', 'line 2: "0" ends the trace'],
    ['x 20\n', 'loses every packet'],
    ['# nothing\n', 'is empty'],
  ])('%j is refused', (content, problem) => {
    expect(() => loadTrace(file(content))).toThrow(problem)
  })
})

describe('a named network', () => {
  const game = defineGame({ id: 'traced', input: { move: axis() }, entities: { dot: { fields: { x: int(0, 9) } } } })

  it('sets the round trip in testMatch, and rttMs adds to it', async () => {
    const match = testMatch(game, {}, { network: file('30 50\n') })
    const players = [
      await match.join(),
      await match.join({ network: { rttMs: 100 } }),
      await match.join({ network: '5g' }),
    ]
    await match.run(2_000)
    expect(players.map(({ room }) => Math.floor((room.stats.rttMs + 1) / 10))).toEqual([8, 18, 4])
    await expect(match.join({ network: '4g' })).rejects.toThrow(/"4g" is neither a profile nor a file.* lte/)
  })

  it('keeps its timeline in dev when a player reconnects', () => {
    const scheduler = new VirtualScheduler()
    const network = { rttMs: 0, jitterMs: 0, lossPct: 0, profile: file('1 5\n1 300\n') }
    const { wrapLink } = networkOptions([badNetworkPlugin(network, scheduler)])
    const arrivals: number[] = []
    for (const untilMs of [10, 1_000]) {
      const [server, client] = createLinkPair(scheduler)
      client.attach({ onMessage: () => arrivals.push(scheduler.now()), onClose: () => {} })
      wrapLink?.(server).send('reliable', Uint8Array.of(1))
      scheduler.runUntil(untilMs)
    }
    expect(arrivals).toEqual([5, 310])
  })

  it('is played on both transports by the bench, unless --only chooses', () => {
    const names = (...args: string[]) => readBenchOptions(args).conditions?.map(networkName)
    expect(names('--network', 'lte')).toEqual(['WebSocket lte', 'WebRTC lte'])
    expect(names('--network', 'wifi', '--only', 'webrtc 60 0 1')).toEqual(['WebRTC wifi + 60 ms, jitter 0, loss 1 %'])
    expect(() => names('--network', `lte,${file('20 20\nslow 20')}`)).toThrow('line 2')
    expect(() => names('--device', 'fast')).toThrow('no simulated device "fast"')
  })

  it('has its own row in the heat maps', () => {
    const cells = readBenchOptions(['--network', 'wifi,lte', '--only', 'webrtc 0 0 0']).conditions ?? []
    const figure = {
      id: 'n',
      name: '',
      about: '',
      unit: '',
      better: 'lower',
      digits: 0,
      leastChange: 1,
      leastRatio: 0,
    } as const
    const { text } = heatMap({ ...figure, read: ({ profile }) => profile?.length }, cells)
    expect(text).toMatch(/>wifi<\/th><td[^>]*>4<.*>lte<\/th><td[^>]*>3</)
  })

  it('lets a slow device run no tick during the 30 ms of a frame', async () => {
    const lab = new Lab({ game, rules: {}, seed: 1 })
    const [framesMs, sinceFrameMs]: [number[], number[]] = [[], []]
    const sample = () => {
      sinceFrameMs.push(lab.scheduler.now() - (framesMs.at(-1) ?? Number.NaN))
      return { move: Math.sin(lab.scheduler.now()) }
    }
    const room = await lab.join({ path: { rttMs: 40, device: 'slow' }, sample })
    room.onFrame(() => framesMs.push(lab.scheduler.now()))
    await lab.run(2_000)
    expect(Math.abs(framesMs.length - 60)).toBeLessThan(2)
    expect(sinceFrameMs.length).toBeGreaterThan(59)
    expect(sinceFrameMs.filter((ms) => ms > 0 && ms < 29.99)).toEqual([])
  })
})
