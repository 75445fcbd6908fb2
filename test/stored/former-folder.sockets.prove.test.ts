/** Up to 0.8.0, a cluster could keep its journals in `data/journals`, although it had a data folder. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { freePortsInARow } from '../../scripts/rigs/free-ports.ts'
import { startBuilt } from './mine-server.ts'

const GAME = `import { defineGame } from ${JSON.stringify(import.meta.resolve('tickmesh'))}
  export const game = defineGame({ id: 'empty' })
  export const rules = {}`

it.each([
  ['a shard', ['--name=a']],
  ['the supervisor of one of several machines', ['--shards=2']],
])('%s moves the journals of the former folder into its data folder', async (_, flags) => {
  const folder = mkdtempSync(join(tmpdir(), 'tickmesh-former-'))
  mkdirSync(join(folder, 'data/journals'), { recursive: true })
  writeFileSync(join(folder, 'data/journals/den.journal'), '')
  const port = await freePortsInARow(2)
  const cluster = ['--cluster=c', `--cluster-port=${port}`, `--join=127.0.0.1:${port}`, '--data-dir=data/a']
  const server = startBuilt(folder, GAME, [...cluster, ...flags])
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail') process.stderr.write(server.output())
    await server.stop('SIGTERM')
    rmSync(folder, { recursive: true })
  })
  const filesOfRoom = () =>
    readdirSync(join(folder, 'data'), { recursive: true, encoding: 'utf8' }).filter((path) => path.includes('den.'))
  await expect.poll(filesOfRoom, { timeout: 60_000 }).toEqual([expect.stringMatching(/^a.journals./)])
})
