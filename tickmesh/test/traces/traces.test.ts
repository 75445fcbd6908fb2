import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { axis, defineGame, int } from '@tickmesh/shared'
import { createLinkPair, VirtualScheduler } from '@tickmesh/shared/internal'
import { afterAll, describe, expect, it } from 'vitest'
import { readBenchOptions } from '../../src/cli/bench-options.ts'
import { networkName } from '../../src/commands/bench/network-grid/game-metrics.ts'
import { heatMap } from '../../src/commands/bench/report-page/heat-map.ts'
import { Lab } from '../../src/testing/lab.ts'
import { testMatch } from '../../src/testing/test-match.ts'
import { loadTrace } from '../../src/traces/load-trace.ts'
import { badNetworkPlugin, networkOptions } from '../../src/vite/network-conditioner.ts'
import { collectAdvice } from '../collect-advice.ts'

const folder = mkdtempSync(join(tmpdir(), 'traces-'))
afterAll(() => rmSync(folder, { recursive: true }))

function file(content: string | Buffer, name = 'trace.txt'): string {
  writeFileSync(join(folder, name), content)
  return join(folder, name)
}

describe('a trace file', () => {
  it.each([
    ['with a late comment that looks like a header', '20 30\n# ms rtt\nx 31.5'],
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
    ['seconds rtt\n2 40\n1 40', 'line 3: "1 40" is earlier'],
    ['seconds Mbit/s\n0 1\n1 x', 'line 3: "1 x" has a value that is not a number'],
    ['seconds Mbit/s\n0 5\n0 0\n1 0', 'delivers no packet'],
    [[1, 2, 3, 4, 5].map((n) => `170000000${n} 40`).join('\n'), 'looks like a time'],
    ['Pinging 192.0.2.1 with 32 bytes of data:\nRequest timed out.', 'ping, but has no reply'],
    ['# nothing\n', 'is empty'],
  ])('%j is refused', (content, problem) => {
    expect(() => loadTrace(file(content))).toThrow(problem)
  })
})

describe('a table', () => {
  const rows = (row: (n: number) => string) => Array.from({ length: 20 }, (_, n) => row(n)).join('\n')

  it.each([['5\n80005\n'], ['20 20\n80015 20\n']])('%j has an outage of 80 s', (content) => {
    expect(loadTrace(file(content))(1, 0).up(10, 1)).toBe(80_015)
  })

  it.each([
    ['seconds and Mbit/s', rows((n) => `${1.27 * n} ${1 + (n % 3)}`), 1],
    ['times that repeat', rows((n) => `${n >> 1} 40`), 1],
    ['the time last', rows((n) => `${40 + (n % 3)} ${n}`), 1],
    ['a declared ramp', `# up down\n${rows((n) => `${n} 20`)}`, 0],
    ['a ramp in both directions', rows((n) => `${n} ${n}`), 0],
    ['a step', rows((n) => `${n < 9 ? 20 : 200} 20`), 0],
    ['ping in a comment', '20 20 # ping 192.0.2.1: icmp_seq=1 ttl=55 time=40 ms', 0],
  ])('warns only of a column that looks like a time: %s', (_, content, count) => {
    const warnings = collectAdvice()
    loadTrace(file(content))
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining('only rises')))
  })

  it.each([
    'seconds Mbit/s\n7 0.8\n8 0\n9 8',
    '"seconds";"Mbit/s";\n7;"0,8";\n8;0;\n9;8;\n;;',
    '# ms, kbps\n0,800\n1000,0\n2000, 8000',
  ])('%j limits the bandwidth', (content) => {
    const { up } = loadTrace(file(content))(1, 50)
    expect([50, 50, 1_045, 3_050].map((ms) => up(ms, 1_000))).toEqual([30, 40, 1_025.5, 30])
  })

  it('of round trips gives each direction half', () => {
    const { down } = loadTrace(file('seconds;rtt\n1;40\n2;x\n3;90'))(1, 50)
    expect([2_050, 1_049, 1_050, 3_050].map((ms) => down(ms, 1))).toEqual([45, 20, Infinity, 20])
  })
})

describe('the output of ping', () => {
  const reply = (n: number, ms: number | string) => `64 bytes from 192.0.2.1: icmp_seq=${n} ttl=55 time=${ms} ms\n`
  const timeout = (n: number) => `Request timeout for icmp_seq ${n}\n`
  const head = 'PING game.example (192.0.2.1) 56(84) bytes of data.\n'
  const unix = reply(1, 40) + reply(4, 90)
  const windows = (line: string, lost: string) =>
    [
      '',
      'Ping 192.0.2.1 32:',
      line,
      lost,
      lost,
      line.replace('40', '90'),
      '',
      'Ping 192.0.2.1:',
      '  Paquets : envoyés = 4, reçus = 2 (50%).',
      '  Minimum = 40ms, Maximum = 90ms',
      'Control-C',
      '',
    ].join('\r\n')
  const english = windows('Reply from 192.0.2.1: bytes=32 time=40ms TTL=55', 'Request timed out.')
  const russian = windows('Ответ от 192.0.2.1: число байт=32 время=40мс TTL=55', 'Общий сбой.')
  const japanese = windows('192.0.2.1 からの応答: バイト数 =32 時間 =40ms TTL=55', '要求がタイムアウトしました。')
  function roundTrips(content: string | Buffer, intervalMs = 1000): string {
    const { up, down } = loadTrace(file(content))(1, 0)
    return [0.5, 1.5, 2.5, 3.5, 4.5]
      .map((n) => up(n * intervalMs, 1) + down(n * intervalMs, 1))
      .join(' ')
      .replaceAll('Infinity', 'x')
  }

  it.each<[string, string | Buffer, number?]>([
    ['Linux', head + unix],
    [
      'Linux, with a summary',
      `${unix}^C\n4 packets transmitted, 2 received, 50% packet loss, time 600ms\nrtt min/avg/max/mdev = 40/65/90/25 ms`,
      200,
    ],
    ['Linux, with timestamps', `[1700000000.040] ${reply(1, 40)}[1700000000.390] ${reply(4, 90)}`, 100],
    ['Linux, in Japanese', unix.replace(/time=(\d+) ms/g, '時間=$1ミリ秒')],
    ['a duplicate', unix + reply(4, 95).replace('ms', 'ms (DUP!)')],
    ['sequence numbers that wrap', reply(65_535, 40) + reply(2, 90)],
    ['a prompt with numbers', `${unix}ann99@mac16 ~ % `],
    ['a link-local address', `${unix}--- fe80::12:1%eth0 ping statistics ---`],
    ['Linux, in Chinese', `${unix}已发送 4 个包， 已接收 2 个包, 50% 包丢失, 耗时 600 毫秒`, 200],
    ['BusyBox', unix.replaceAll('icmp_', '')],
    ['macOS, with a late reply', reply(0, 40) + timeout(1) + timeout(2) + timeout(3) + reply(3, 90)],
    ['macOS, over IPv6, with its command', `% ping6 -i 0.1 game.example\n${unix.replaceAll('ttl', 'hlim')}`, 100],
    ['macOS, at midnight', `23:59:59.940 ${reply(0, 40)}00:00:00.290 ${reply(3, 90)}`, 100],
    ['Windows', english],
    ['Windows, in colour', english.replace(/Request.*/g, '\x1b[31m$&\x1b[0m')],
    ['Windows, with doubled line ends', english.replaceAll('\r', '\r\r')],
    [
      'Windows, over IPv6',
      windows('Antwort von 2001:db8::1: Zeit=40ms ', 'Antwort von 2001:db8::2: Zielhost nicht erreichbar.'),
    ],
    [
      'Windows, in French',
      Buffer.from(windows('Réponse de 192.0.2.1\xff: octets=32 temps=40 ms TTL=55', 'Défaillance générale.'), 'latin1'),
    ],
    ['Windows, in Russian', russian],
    ['Windows, in a Cyrillic code page', Buffer.from(russian.replace(/[а-я]/gi, '\xe1'), 'latin1')],
    ['Windows, in a Japanese code page', Buffer.from(japanese.replace(/[\u3000-\u9fff]/g, '\x81B'), 'latin1')],
    ['PowerShell, as UTF-16', Buffer.from(`\ufeff${japanese}`, 'utf16le')],
  ])('is replayed with its outage: %s', (_, content, intervalMs) => {
    expect(roundTrips(content, intervalMs)).toBe('40 x x 90 40')
  })

  it.each([
    ['replies out of order', reply(2, 50) + reply(1, '1200,5'), '1200.5 50 1200.5 50 1200.5'],
    ['several runs', reply(9, 40) + head + reply(1, 50) + reply(1, 60), '40 50 60 40 50'],
    [
      'a last outage on Linux',
      `${reply(1, 40)}3 packets transmitted, 1 received, 66.7% packet loss, time 2000ms`,
      '40 x x 40 x',
    ],
    [
      'a last outage on macOS',
      `${reply(0, 40)}3 packets transmitted, 1 packets received, 66.7% packet loss`,
      '40 x x 40 x',
    ],
    ['a LAN', 'Respuesta desde 192.0.2.1: bytes=32 tiempo<1m TTL=64\n^C\nC:\\>', '1 1 1 1 1'],
  ])('may have %s', (_, content, expected) => {
    expect(roundTrips(content)).toBe(expected)
  })

  it('turns single lost pings into random loss at their rate', () => {
    const content = Array.from({ length: 100 }, (_, n) => (n % 10 === 5 ? '' : reply(n, 40))).join('')
    const { up, down } = loadTrace(file(content))(1, 0)
    const lost = Array.from({ length: 4_000 }, (_, ms) => up(ms, 1) + down(ms, 1)).filter((ms) => ms !== 40)
    expect(Math.abs(lost.length - 400)).toBeLessThan(60)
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
      minChange: 1,
      minRatio: 0,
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
