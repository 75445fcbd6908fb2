/** Tests that settings are read as people mean them, or refused with the cause. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { processVariable } from '../../src/env/normalize-setting.ts'
import { readSettings, type Variables } from '../../src/index.ts'
import { levelOf } from '../../src/operations/pino-log.ts'

const folder = mkdtempSync(join(tmpdir(), 'tickmesh-as-typed-'))
afterAll(() => rmSync(folder, { recursive: true }))

function fileWith(content: string | Uint8Array): string {
  const path = join(mkdtempSync(join(folder, 'secret-')), 'secret.txt')
  writeFileSync(path, content)
  return path
}

const flags = (line: string) => readSettings(line.split(' '))

function warningsOf(variables: Variables): string {
  const lines: string[] = []
  readSettings([], variables, { log: ({ level, message }) => void lines.push(`${level}: ${message}`) })
  return lines.join('\n')
}

describe('a variable that is no setting', () => {
  it.each([
    ['TICKMESH_TLS_CERT', 'Did you mean TICKMESH_TLS_CERT_FILE?'],
    ['TICKMESH_TLS_KEY', 'Did you mean TICKMESH_TLS_KEY_FILE?'],
    ['TICKMESH_ALLOWED_ORIGINS', 'Did you mean TICKMESH_ORIGINS?'],
    ['TICKMESH_NO_METRICS', 'Did you mean TICKMESH_METRICS?'],
    ['tickmesh_host', 'Did you mean TICKMESH_HOST?'],
    ['TICKMESH_FAVOURITE_COLOUR', '--help lists all settings.'],
  ])('%s causes a warning without its value', (name, remedy) => {
    expect(warningsOf({ [name]: 'hush' })).toBe(
      `warn: The variable ${name} is no setting, so the server ignores it. ${remedy}`,
    )
  })

  it('causes no warning if Kubernetes has set it', () => {
    const variables = {
      TICKMESH_SERVICE_HOST: '10.0.0.1',
      TICKMESH_SERVICE_PORT_GAME: '80',
      TICKMESH_CLUSTER_SERVICE_PORT: '7946',
      TICKMESH_0_PORT: 'tcp://10.0.0.2:80',
      TICKMESH_0_PORT_80_TCP_ADDR: '10.0.0.2',
      TICKMESH_PORT_7946_UDP_PROTO: 'udp',
    }
    expect(warningsOf(variables)).toBe('')
  })
})

describe('a repeated flag', () => {
  it.each([
    ['--origins https://a --origins https://b,https://c', { origins: ['https://a', 'https://b', 'https://c'] }],
    ['--trusted-proxies loopback --trusted-proxies=private', { trustedProxies: ['loopback', 'private'] }],
    ['--cluster c --join a --join= --join b', { cluster: { join: ['a', 'b'] } }],
    ['--cluster c --found a,b --found b,c', { cluster: { found: ['a', 'b', 'c'] } }],
    ['--webrtc-ice-servers stun:a --webrtc-ice-servers stun:b', { webrtc: { iceServers: ['stun:a', 'stun:b'] } }],
    ['--origins https://a --origins *', { origins: '*' }],
    ['--cluster c --found alone --found join', { cluster: { found: 'join' } }],
    ['--port 80 --port 81 --lobby --no-lobby', { port: 81, lobby: false }],
  ])('%s', (line, options) => {
    expect(flags(line)).toMatchObject(options)
  })

  it('reads the keys of all files', () => {
    const { cluster } = flags(`--cluster c --key-file ${fileWith('new')} --key-file ${fileWith('old')}`)
    expect(cluster?.keys).toEqual(['new', 'old'])
  })
})

describe('numbers and words', () => {
  it.each([
    ['--drain-ms 30.000', 'Write 30000 for thousands, or else 30.'],
    ['--bytes-per-second 65.536', 'Write 65536 for thousands, or else 65.5360.'],
    ['--drain-ms 30,000', 'a whole number'],
    ['--drain-ms 30s', 'a whole number'],
    ['--address-share 0,5', 'a number from 0 to 1'],
    ['--lobby=constructor', 'true or false'],
    ['--log-level loud', 'silent, error, warn or info'],
  ])('%s is refused', (line, cause) => {
    expect(() => flags(line)).toThrow(cause)
  })

  it.each([
    ['--drain-ms 30000.0', { ops: { drainMs: 30_000 } }],
    ['--address-share 1.000 --rooms-per-minute 0.125', { limits: { addressShare: 1, roomsPerMinute: 0.125 } }],
    ['--lobby=TRUE --development=Off', { lobby: true, development: false }],
    ['--transport uwebsockets.js --log-level WARNING', { transport: 'uWebSockets.js', logLevel: 'warn' }],
    ['--cluster c --found Alone --ingress PROXY', { cluster: { found: 'alone', ingress: 'proxy' } }],
  ])('%s is read as meant', (line, options) => {
    expect(flags(line)).toMatchObject(options)
  })

  it('LOG_LEVEL takes the names of other loggers, and an unknown one causes a warning', () => {
    expect(['warning', 'OFF', 'critical', 'trace'].map(levelOf)).toEqual(['warn', 'silent', 'error', 'info'])
    expect(warningsOf({ LOG_LEVEL: 'warning' })).toBe('')
    expect(warningsOf({ LOG_LEVEL: 'loud' })).toContain('LOG_LEVEL is "loud", which is no level')
  })
})

describe('what env files leave in a variable', () => {
  it.each([
    ['\uFEFFTICKMESH_HOST', '127.0.0.1'],
    ['\uFEFFexport TICKMESH_HOST', '127.0.0.1'],
    ['\uFEFF# The server\r\n\r\nTICKMESH_HOST', '127.0.0.1'],
    ['TICKMESH_HOST ', ' 127.0.0.1'],
    ['TICKMESH_HOST', '"127.0.0.1"\r'],
    ['TICKMESH_HOST', "'127.0.0.1'"],
  ])('%j=%j names the host', (name, text) => {
    expect(readSettings([], { [name]: text })).toEqual({ host: '127.0.0.1' })
  })

  it.each([
    [{ '\uFEFFPORT': '80', PORT: '81' }, { port: 81 }],
    [{ TICKMESH_PORT: '\r', TICKMESH_RECORD: '""', TICKMESH_KEY_FILE: '\r' }, {}],
    [{ TICKMESH_ORIGINS: '"https://a", "https://b"' }, { origins: ['https://a', 'https://b'] }],
    [{ TICKMESH_RECORD: '"~/take # 1"' }, { record: { dir: join(homedir(), 'take # 1') } }],
    [{ TICKMESH_METRICS_TOKEN: 'a"b#c"' }, { ops: { metrics: { token: 'a"b#c"' } } }],
  ])('%j is read as meant', (variables, options) => {
    expect(readSettings([], variables)).toEqual(options)
  })

  it.each([
    ['$HOME/matches', 'a variable that was not replaced'],
    ['~anna/matches', 'Write the whole path'],
    ['matches # for replays', 'TICKMESH_RECORD ends in a comment'],
  ])('the folder %s is refused', (text, cause) => {
    expect(() => readSettings([], { TICKMESH_RECORD: text })).toThrow(cause)
  })

  it('is removed from NODE_ENV and LOG_LEVEL, too', () => {
    onTestFinished(() => void vi.unstubAllEnvs())
    vi.stubEnv('NODE_ENV', '"production"\r')
    vi.stubEnv('LOG_LEVEL', undefined)
    vi.stubEnv('\uFEFFLOG_LEVEL', 'warn')
    expect(['NODE_ENV', 'LOG_LEVEL'].map(processVariable)).toEqual(['production', 'warn'])
  })
})

describe('a file with a secret', () => {
  it('is refused if it is not UTF-8', () => {
    const file = fileWith(Buffer.from('\uFEFFhush\r\n', 'utf16le'))
    expect(() => flags(`--metrics-token-file ${file}`)).toThrow('is not UTF-8 text')
  })

  it.each([
    ['a BOM', '\uFEFFhush\r\n'],
    ['quotes', '"hush" \r\n'],
  ])('may have %s, and so may its path', (_, content) => {
    const { ops } = readSettings([], { TICKMESH_METRICS_TOKEN_FILE: `"${fileWith(content)}"\r` })
    expect(ops).toEqual({ metrics: { token: 'hush' } })
  })

  it('may have one item of a list on each line', () => {
    const { webrtc } = flags(`--webrtc-ice-servers-file ${fileWith('stun:a\r\nstun:b\r\n')}`)
    expect(webrtc).toEqual({ iceServers: ['stun:a', 'stun:b'] })
  })

  it('is refused if its token has several lines', () => {
    expect(() => flags(`--metrics-token-file ${fileWith('# For Prometheus\nhush')}`)).toThrow('one line of text')
  })
})
