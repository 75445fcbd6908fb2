import { askDoctor } from '@tickmesh/server/internal'
import { defineGame, defineRules } from 'tickmesh'
import { serve } from 'tickmesh/server'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { run as cluster } from '../../src/cli/cluster.ts'
import { run as start } from '../../src/cli/start.ts'

const game = defineGame({ id: 'empty', input: {}, entities: {} })
const rules = defineRules(game, {})
const quiet = { host: '127.0.0.1', log: () => {} }

describe.each(['Bun', 'Deno'])('on %s', (name) => {
  beforeEach(() => void Reflect.set(process.versions, name.toLowerCase(), '1.0.0'))
  afterEach(() => void Reflect.deleteProperty(process.versions, name.toLowerCase()))
  const refusal = (feature: string) =>
    new RegExp(`${feature} does not work on ${name}, because .* Start the server with Node, or `)

  it('the commands refuse shards, with a reason and a remedy', async () => {
    await expect(start(['--shards', '2'])).rejects.toThrow(refusal('--shards'))
    await expect(cluster([])).rejects.toThrow(refusal('A cluster'))
  })

  it.each([
    ['A cluster', { cluster: { cluster: 'games', keys: [] } }],
    ['The transport uWebSockets.js', { transport: 'uWebSockets.js' }],
  ] as const)('serve and the doctor refuse this: %s', async (feature, options) => {
    await expect(serve(game, rules, { ...quiet, ...options })).rejects.toThrow(refusal(feature))
    const { text } = await askDoctor(['--json'], {}, () => ({ ...quiet, ...options }))
    expect(text).toContain(`${feature} does not work on ${name}`)
  })
})
