import { describe, expect, it } from 'vitest'
import { isOriginAllowed, readOrigins, uselessOrigins } from '../../src/connections/allowed-origins.ts'
import { readSettings } from '../../src/index.ts'

const accepts = (entry: string, origin: string) => isOriginAllowed(origin, 'server.test', readOrigins([entry]))
const flag = (text: string) => readSettings(['--origins', text], {}).origins

describe('an entry of origins', () => {
  it.each([
    ['https://*.example.com', 'https://a.example.com'],
    ['https://*.example.com', 'https://a-1.b.example.com'],
    ['HTTPS://*.Example.com:443/', 'https://a.example.com'],
    ['https://*.example.com:8443', 'https://a.example.com:8443'],
    ['https://*.bücher.example', 'https://a.xn--bcher-kva.example'],
    ['capacitor://game.example', 'capacitor://game.example'],
  ])('%s accepts %s', (entry, origin) => {
    expect(accepts(entry, origin)).toBe(true)
    expect(uselessOrigins([entry])).toEqual([])
  })

  it.each([
    'https://example.com',
    'https://.example.com',
    'https://*.example.com',
    'https://evil-example.com',
    'https://a.evil-example.com',
    'https://example.com.evil.test',
    'https://a.example.com.evil.test',
    'https://a.exampleXcom',
    'https://evil.test/.example.com',
    'https://evil.test#.example.com',
    'https://evil.test@a.example.com',
    'http://a.example.com',
    'https://a.example.com:8443',
    'null',
  ])('https://*.example.com refuses %s', (origin) => {
    expect(accepts('https://*.example.com', origin)).toBe(false)
  })

  it('with a wildcard and a port refuses other ports', () => {
    for (const port of ['', ':443', ':18443'])
      expect(accepts('https://*.example.com:8443', `https://a.example.com${port}`)).toBe(false)
  })

  it.each([
    ['https://*', 'A * may stand only'],
    ['https://*.', 'A * may stand only'],
    ['https://*example.com', 'A * may stand only'],
    ['https://a-*.example.com', 'A * may stand only'],
    ['https://*.*.example.com', 'A * may stand only'],
    ['https://.example.com', 'write a * before the dot'],
    ['wss://a.example.com', 'not that of a WebSocket'],
  ])('%s matches no page, and gets a warning', (entry, cause) => {
    expect(accepts(entry, 'https://a.example.com')).toBe(false)
    expect(uselessOrigins([entry])).toEqual([expect.stringContaining(cause)])
  })

  it.each(['*.example.com', 'https://example.com:*', '*://example.com', '*'])('%s is refused', (entry) => {
    expect(() => readOrigins([entry])).toThrow('a * may stand only for subdomains')
  })
})

describe('--origins', () => {
  it('takes wildcards and the schemes of apps', () => {
    const pages = ['https://*.example.com', 'capacitor://localhost', 'tauri://localhost', 'chrome-extension://abc']
    expect(flag(pages.join(', '))).toEqual(pages)
    expect(flag('*')).toBe('*')
  })

  it('takes an https: entry that matches no page, or has a user name, so that the server starts', () => {
    expect(flag('https://a-*.example.com,https://me@example.com')).toEqual([
      'https://a-*.example.com',
      'https://example.com',
    ])
  })

  it.each(['wss://example.com', '*.example.com', 'https://example.com/game', 'https://a.example,b', 'https://', ','])(
    'refuses %s',
    (text) => expect(() => flag(text)).toThrow('a list of origins such as https://game.example'),
  )
})
