import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { readSettings, settingsHelp } from '../../src/index.ts'
import { takeFlags } from '../../src/settings/custom-flags.ts'
import { SETTINGS } from '../../src/settings/settings-table.ts'

const folder = mkdtempSync(join(tmpdir(), 'tickmesh-settings-'))
afterAll(() => rmSync(folder, { recursive: true }))

function fileWith(text: string): string {
  const path = join(folder, `${text.length}.txt`)
  writeFileSync(path, text)
  return path
}

const flags = (line: string) => readSettings(line.split(' '))

describe('settings', () => {
  it('read what an operator behind a proxy needs', () => {
    expect(
      flags(
        '--port 80 --trusted-proxies 10.0.0.0/8,loopback --max-connections 500 --origins https://a.example/,http://b:80 --webrtc',
      ),
    ).toEqual({
      port: 80,
      trustedProxies: ['10.0.0.0/8', 'loopback'],
      limits: { maxConnections: 500 },
      // As browsers send them.
      origins: ['https://a.example', 'http://b'],
      webrtc: true,
    })
  })

  it('come from variables, too, and flags win', () => {
    const variables = { TICKMESH_PORT: '81', PORT: '82', TICKMESH_METRICS_TOKEN: 'a-long-enough-token', HOME: '/root' }
    expect(readSettings([], variables)).toEqual({ port: 81, ops: { metrics: { token: 'a-long-enough-token' } } })
    expect(readSettings(['--port', '80'], variables).port).toBe(80)
    expect(readSettings([], { PORT: '82' }).port).toBe(82)
  })

  it('change only what they name in the options of the program', () => {
    const own = {
      port: 80,
      maxRooms: 5,
      limits: { idleMs: 900, maxConnections: 7 },
      webrtc: { maxPeers: 3 },
      spectators: {},
      ops: { metrics: { token: 'a-long-enough-token' } },
    }
    expect(readSettings(['--max-connections', '9', '--webrtc', '--no-spectators', '--metrics'], {}, own)).toEqual({
      port: 80,
      maxRooms: 5,
      limits: { idleMs: 900, maxConnections: 9 },
      webrtc: { maxPeers: 3 },
      ops: { metrics: { token: 'a-long-enough-token' } },
    })
    expect(readSettings(['--no-webrtc', '--no-metrics'], {}, own)).toMatchObject({ ops: { metrics: false } })
    expect(readSettings(['--no-webrtc', '--webrtc-max-peers', '4'], {}, own)).not.toHaveProperty('webrtc')
    expect(readSettings(['--spectators', '--webrtc', '--webrtc-port-range', '4000-4009'])).toEqual({
      spectators: {},
      webrtc: { portRange: { begin: 4000, end: 4009 } },
    })
  })

  it('read secrets from files', () => {
    const token = fileWith('a-long-enough-token\n')
    expect(readSettings(['--metrics-token-file', token]).ops).toEqual({ metrics: { token: 'a-long-enough-token' } })
    expect(readSettings([], { TICKMESH_KEY_FILE: fileWith('first\nsecond\n'), TICKMESH_CLUSTER: 'a' }).cluster).toEqual(
      {
        cluster: 'a',
        keys: ['first', 'second'],
        host: '0.0.0.0',
      },
    )
    expect(() => flags(`--metrics-token-file ${fileWith('')}`)).toThrow(/file of --metrics-token-file, .* is empty/)
    expect(() => flags('--key-file /nowhere')).toThrow(/the file of --key-file cannot be read: ENOENT/)
  })

  it('make an own game a shard of a cluster', () => {
    expect(flags('--cluster boats --name a --found a,b,c --join b:7946,c:7946 --standby 2')).toEqual({
      cluster: {
        cluster: 'boats',
        name: 'a',
        found: ['a', 'b', 'c'],
        join: ['b:7946', 'c:7946'],
        standby: { holders: 2 },
        host: '127.0.0.1',
      },
    })
    expect(flags('--cluster boats --found alone').cluster?.found).toBe('alone')
    expect(flags('--cluster boats --join ::1,[::1]:7946,10.0.0.4').cluster?.join).toHaveLength(3)
    expect(() => flags('--join b:7946')).toThrow(
      '--join has no effect without --cluster. Set --cluster or TICKMESH_CLUSTER',
    )
  })

  it('give a shard an authority, by flag, variable or file, without --found and --join', () => {
    const url = 'postgres://game:hush@db.example/game'
    const cluster = { cluster: 'boats', authority: url, host: '127.0.0.1' }
    expect(flags(`--cluster boats --authority ${url}`)).toEqual({ cluster })
    expect(flags(`--cluster boats --authority-file ${fileWith(`${url}\n`)}`)).toEqual({ cluster })
    expect(readSettings([], { TICKMESH_CLUSTER: 'boats', TICKMESH_AUTHORITY: url })).toEqual({ cluster })
  })

  it.each([
    ['--cluster a --authority game:hush@db.example', '--authority: it must be a URL that begins with etcd://'],
    ['--authority postgres://game:hush@db.example', '--authority has no effect without --cluster'],
    ['--cluster a postgres://game:hush@db.example', '"postgres://…" belongs to no flag'],
    ['--cluster a --join consul://db.example/a?token=hush', '--join is "consul://…", but'],
    ['--cluster a --authorty=postgres://game:hush@db.example', 'Did you mean --authority?'],
    ['--cluster a --authority-file postgres://game:hush@db.example', '--authority-file must be a path'],
  ])('refuse %s without printing the password', (line, problem) => {
    expect(() => flags(line)).toThrow(problem)
    expect(() => flags(line)).not.toThrow('hush')
  })

  it('let a cluster of the program listen where the program says', () => {
    const own = { host: '0.0.0.0', cluster: { cluster: 'boats' } }
    expect(readSettings(['--weight', '20'], {}, own).cluster).toEqual({ cluster: 'boats', weight: 20 })
  })

  it.each([
    ['--port 80a', '--port is "80a", but it must be a whole number from 0 to 65535.'],
    ['--port -5', '--port is "-5", but it must be a whole number'],
    ['--port', '--port has no value. Write it behind the flag: --port PORT'],
    ['--port --webrtc', '--port has no value.'],
    ['--ingress both', '--ingress is "both", but it must be redirect or proxy.'],
    ['--webrtc-port-range 9-8', '--webrtc-port-range is "9-8", but it must be a port, or two with a dash'],
    ['--trusted-proxy loopback', '--trusted-proxy is no flag. Did you mean --trusted-proxies?'],
    [
      '--trusted-proxies 10.0.0',
      '--trusted-proxies is "10.0.0", but it must be a list of IP addresses, ranges such as',
    ],
    ['--cluster a --join http://b:7946', '--join is "http://b:7946", but it must be a list of names or IP addresses'],
    [
      '--origins game.example',
      '--origins is "game.example", but it must be * or a list of origins such as https://game',
    ],
    ['--colour red', '--colour is no flag. --help lists all flags.'],
    ['-p 80', '-p is no flag.'],
    ['--lobby maybe', '"maybe" belongs to no flag.'],
    ['--lobby=maybe', '--lobby is "maybe", but it must be true or false.'],
    ['--no-lobby=no', '--no-lobby takes no value.'],
    ['--tls-cert-file a.pem', '--tls-cert-file has no effect without --tls-key-file.'],
  ])('refuse %s, and say what to write instead', (line, problem) => {
    expect(() => flags(line)).toThrow(problem)
  })

  it('name a wrong variable, but never print a secret', () => {
    expect(() => readSettings([], { PORT: 'http' })).toThrow(
      'the variable PORT is "http", but it must be a whole number',
    )
    expect(() => readSettings([], { TICKMESH_TRUSTED_PROXYS: 'loopback' })).toThrow(
      'the variable TICKMESH_TRUSTED_PROXYS has no meaning. Did you mean TICKMESH_TRUSTED_PROXIES?',
    )
    expect(() => readSettings([], { TICKMESH_TICKETS_KEYS: 'hush' })).toThrow(/^(?!.*hush).*TICKMESH_TICKETS_KEYS/)
  })

  it('ignore the variables that Kubernetes sets for the services tickmesh and tickmesh-0', () => {
    const variables = {
      TICKMESH_PORT: 'tcp://10.0.0.1:80',
      TICKMESH_PORT_80_TCP: 'tcp://10.0.0.1:80',
      TICKMESH_PORT_80_TCP_PORT: '80',
      TICKMESH_SERVICE_HOST: '10.0.0.1',
      TICKMESH_SERVICE_PORT: '80',
      TICKMESH_SERVICE_PORT_GAME: '80',
      TICKMESH_0_PORT: 'tcp://10.0.0.2:80',
    }
    expect(readSettings([], variables)).toEqual({})
  })

  it('count an empty value as none, because scripts write --zone "$ZONE"', () => {
    expect(readSettings(['--zone', '', '--port', ''], { TICKMESH_HOST: '' })).toEqual({})
  })

  it('have one flag for each option, and --help describes them all', () => {
    const names = [...SETTINGS.values()].flatMap(({ flag, file = [] }) => [flag, file].flat())
    expect(new Set(names).size).toBe(names.length)
    const help = settingsHelp()
    for (const name of names) expect(help).toContain(`--${name}`)
    for (const line of help.split('\n')) expect(line.length).toBeLessThanOrEqual(120)
  })
})

describe('flags of a program', () => {
  it('are taken out, and the rest is for the server', () => {
    const options = { bots: { type: 'string', default: '0' }, duel: { type: 'boolean' } } as const
    expect(takeFlags(['--port', '80', '--bots', '3', '--duel', '--webrtc'], options)).toEqual({
      values: { bots: '3', duel: true },
      rest: ['--port', '80', '--webrtc'],
    })
  })
})
