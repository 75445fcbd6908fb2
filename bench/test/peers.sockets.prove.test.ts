/** Runs a small bench of all peers with real sockets and processes. The first run installs the peers from npm. */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { beforeAll, expect, it } from 'vitest'
import { whyNot } from '../../server/test/transport/native-uws.ts'
import { CONTENDER_IDS } from '../src/peers/contenders.ts'
import { installPeers } from '../src/peers/peers-folder.ts'
import type { Standing } from '../src/peers/standings.ts'

const TIMEOUT_MS = 240_000
const root = fileURLToPath(new URL('../..', import.meta.url))
const node = (args: string) => promisify(execFile)(process.execPath, args.split(' '), { cwd: root })

beforeAll(installPeers, TIMEOUT_MS)

it('on every server, real clients see all moves of the other players', { timeout: TIMEOUT_MS }, async () => {
  const ids = CONTENDER_IDS.filter((id) => !id.endsWith('-uws') || whyNot('uWebSockets.js') === undefined)
  const { stdout } = await node(
    `--conditions=source --import tsx bench/src/main.ts peers --quick --rooms 3 --seconds 1 --only ${ids} --json`,
  )
  const { servers }: { servers: Standing[] } = JSON.parse(stdout.trim().split('\n').at(-1) ?? '{}')
  expect(servers.map(({ id }) => id)).toEqual(ids)
  for (const server of servers) {
    const about = JSON.stringify(server)
    expect(server.movesSeen, about).toBeGreaterThan(0)
    expect(server.movesUnseen, about).toBe(0)
    expect(server.problems, about).not.toContain('no motion seen')
    expect(server.bytesPerClientPerSecond, about).toBeGreaterThan(0)
    expect(server.vsHandWritten, about).toBeGreaterThan(0)
  }
})

it('the code for the peers fits the types of their packages', { timeout: TIMEOUT_MS }, async () => {
  const { stdout } = await node('node_modules/typescript/bin/tsc -p bench/peers').catch((failed) => failed)
  expect(stdout).toBe('')
})
