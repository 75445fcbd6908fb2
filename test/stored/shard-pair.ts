/** Two shards with data folders in `folder`, and a tie-breaker that keeps its record in `authority.json` there. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Authority, serve } from 'tickmesh/server'
import { tankRules, tanks } from './games/tanks.ts'

/** Players reach the shards under `domain`. Nothing connects to it. */
export async function startPair(folder: string, domain: string) {
  const file = join(folder, 'authority.json')
  let revision = 1
  const authority: Authority = {
    name: 'file',
    read: async () => ({ value: existsSync(file) ? readFileSync(file, 'utf8') : undefined, revision: `${revision}` }),
    async replace(before, value) {
      if (before.revision !== `${revision}`) return false
      writeFileSync(file, value)
      revision++
      return true
    },
  }
  const start = (name: string, seeds: string[]) => {
    const own = { name, url: `ws://${name}.${domain}/tickmesh`, dataDir: join(folder, name) }
    const cluster = { ...own, cluster: 'pair', port: 0, join: seeds, authority }
    return serve(tanks, tankRules, { host: '127.0.0.1', development: false, log() {}, cluster })
  }
  const first = await start('a', [])
  return [first, await start('b', [`${first.cluster?.address}`])] as const
}
