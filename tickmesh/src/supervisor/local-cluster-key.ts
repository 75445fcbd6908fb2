/**
 * Stores the key of a cluster that `tickmesh cluster` runs on this machine, in a file that only the same user can read.
 * A shard that is started by hand can then find the key by the address that it joins.
 */
import { lstatSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const LOOPBACK = /^(?:127\.0\.0\.1|localhost):(\d{1,5})$/

function fileOf(clusterPort: number): string {
  return join(tmpdir(), `tickmesh-cluster-${clusterPort}.key`)
}

export function writeLocalKey(clusterPort: number, key: string): void {
  forgetLocalKey(clusterPort)
  try {
    writeFileSync(fileOf(clusterPort), `${process.pid} ${key}`, { flag: 'wx', mode: 0o600 })
  } catch {
    // The key cannot be stored, for example because the file belongs to another user. Shards that are started by hand
    // then need it on the command line.
  }
}

export function forgetLocalKey(clusterPort: number): void {
  try {
    rmSync(fileOf(clusterPort), { force: true })
  } catch {
    // The file stays, for example because it belongs to another user.
  }
}

/** Returns the key for an address given to --join. Undefined if no cluster of this user runs at that address. */
export function localKeyFor(seed: string): string | undefined {
  const port = LOOPBACK.exec(seed)?.[1]
  if (port === undefined) return undefined
  try {
    const path = fileOf(Number(port))
    const about = lstatSync(path)
    // Windows reports 0 as each file's owner. There, each user has a temporary folder of their own.
    if (!about.isFile() || about.uid !== (process.getuid?.() ?? 0)) return undefined
    const [pid = '', key = ''] = readFileSync(path, 'utf8').split(' ')
    // Throws if the process is gone: a cluster that was killed leaves its file behind.
    process.kill(Number(pid), 0)
    return key
  } catch {
    return undefined
  }
}
