/** Runs `tickmesh build` for an example, if its sources have changed. */
import { execFile } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { hashSources } from './built-page.ts'

const TOUCH_MS = 250
/** A lock that was not touched for this long belongs to a process that was killed. */
const STALE_MS = 10_000

/** Does nothing if `root` is not in a checkout of this repository, as in an image. */
export async function buildGame(root: string): Promise<void> {
  const tickmesh = join(root, '../../tickmesh/src/cli/main.ts')
  if (!existsSync(tickmesh)) return
  // Each build empties this folder.
  const stamp = join(root, 'dist/server', `.sources-${hashSources(root)}`)
  await withLock(join(root, 'dist/building'), async () => {
    if (existsSync(stamp)) return
    rmSync(join(root, 'dist/server'), { recursive: true, force: true })
    // The build takes longer with tsx.
    const loader = pathToFileURL(join(root, '../../scripts/load-sources.mjs')).href
    const args = ['--conditions=source', '--import', loader, tickmesh, 'build']
    await promisify(execFile)(process.execPath, args, { cwd: root, env: { ...process.env, NODE_ENV: 'production' } })
    writeFileSync(stamp, '')
  })
}

/** Several shards may start at once, and all build into the same folder. */
async function withLock(lock: string, work: () => Promise<void>): Promise<void> {
  mkdirSync(join(lock, '..'), { recursive: true })
  // `mkdirSync` returns undefined if the folder exists.
  while (mkdirSync(lock, { recursive: true }) === undefined) {
    const touchedMs = statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now()
    if (Date.now() - touchedMs > STALE_MS) rmSync(lock, { recursive: true, force: true })
    await wait(TOUCH_MS)
  }
  const touching = setInterval(() => existsSync(lock) && utimesSync(lock, new Date(), new Date()), TOUCH_MS)
  try {
    await work()
  } finally {
    clearInterval(touching)
    rmSync(lock, { recursive: true, force: true })
  }
}
