/**
 * Stores the village's database as a kill leaves it. On Node 20, releases up to 0.8.0 use `node-sqlite3-wasm`, so run
 * this once on Node 20 and once on a Node with `node:sqlite`.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { gunzipSync } from 'node:zlib'
import { archive, scratchFolder, target } from './archive.ts'

const driver = process.getBuiltinModule('node:sqlite') === undefined ? 'wasm' : 'node'

/** Leaves a hot journal: the cache is too small for the change, so a part of it is in the file. */
const UNFINISHED = `const { loadSqlite } = await import('./server/src/database/sqlite-driver.ts')
const sqlite = (await loadSqlite())(process.argv[1])
sqlite.exec('PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = DELETE; PRAGMA cache_size = 1; BEGIN')
sqlite.exec('DELETE FROM tickmesh_scores; UPDATE tickmesh_saved SET data = hex(zeroblob(50000))')
console.log(5)
setInterval(() => sqlite, 1_000)`

/** Kills the program when it prints 5. */
async function record(name: string, program: readonly string[]): Promise<void> {
  const folder = scratchFolder()
  const file = join(folder, 'village.db')
  writeFileSync(file, gunzipSync(readFileSync(`${target}/village.db.gz`)))
  const child = spawn(process.execPath, [...process.execArgv, ...program, file], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  createInterface(child.stdout).on('line', (line) => line === '5' && child.kill('SIGKILL'))
  await once(child, 'close')
  archive(folder, `village-${name}-${driver}`)
}

await record('killed', ['test/stores/trading-process.ts'])
await record('hot-journal', ['--input-type=module', '--eval', UNFINISHED])
