import { describe, expect, it } from 'vitest'
import { addresses, readNetwork } from '../../src/cli/dev.ts'
import { readArguments, readPort } from '../../src/commands/command-line.ts'

describe('the command line', () => {
  it('gives options and names', () => {
    expect(readArguments(['a', '--port', '80'], { port: { type: 'string' } }, 1)).toEqual({
      names: ['a'],
      values: { port: '80' },
    })
  })

  it('refuses unknown options and needless arguments', () => {
    expect(() => readArguments(['--fast'], {})).toThrow('Unknown option \'--fast\'. Run "npx tickmesh help"')
    expect(() => readArguments(['--loss', '-2'], { loss: { type: 'string' } })).toThrow(/^[^\n]+--loss[^\n]+$/)
    expect(() => readArguments(['a', 'b'], {}, 1)).toThrow('"b" is one argument too many.')
  })

  it('takes ports from 0 to 65535', () => {
    expect(readPort('8080', '--port')).toBe(8080)
    for (const text of ['65536', '-1', 'http', '', '1e3', '80.5']) {
      expect(() => readPort(text, 'The variable PORT')).toThrow(
        `The variable PORT is "${text}", but a port is a number`,
      )
    }
  })

  it('reads a bad network, with or without units', () => {
    expect(readNetwork({ rtt: '150ms', loss: '0.5%' })).toEqual({ rttMs: 150, jitterMs: 0, lossPct: 0.5 })
    expect([readNetwork({}), readNetwork({ rtt: '0' })]).toEqual([undefined, undefined])
    for (const loss of ['51', '-1', '', 'much', '2ms', '1e1']) {
      expect(() => readNetwork({ loss })).toThrow(`--loss is "${loss}", but must be a number from 0 to 50, in %.`)
    }
  })

  it('prints the address for a phone only if other machines can connect', () => {
    const local = ['http://localhost:5173/']
    expect(addresses({ local, network: [] })).not.toContain('phone')
    expect(addresses({ local, network: ['http://192.168.1.2:5173/'] })).toContain('http://192.168.1.2:5173/')
  })
})
