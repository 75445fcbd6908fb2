import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'
import { audio, playSound } from '../../src/sound/index.ts'
import { ENTRIES } from './entries.ts'

it('importing any entry in Node leaves no global, variable, listener, timer or handle, and only one changes Math', {
  tags: ['long'],
}, async () => {
  const program = fileURLToPath(new URL('import-in-node.mjs', import.meta.url))
  const math = 'tickmesh/deterministic-math'
  const entries = [...ENTRIES.filter((entry) => entry !== math), math]
  const { stdout } = await promisify(execFile)(process.execPath, [...SOURCE_FLAGS, program, ...entries])
  expect(JSON.parse(stdout)).toEqual([`${math}: replaced Math`])
})

it('in Node, playSound does nothing, and audio says that it needs a page', () => {
  expect(() => playSound('coin')).not.toThrow()
  expect(() => audio.createGain()).toThrow('audio.createGain needs an AudioContext')
})
