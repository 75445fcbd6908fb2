/** The folder `bench/peers` has the other frameworks and the code that uses them. No other command needs it. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { progress } from '../report.ts'

export const PEERS_FOLDER = new URL('../../peers/', import.meta.url)

/** Installs the packages of the lock file, unless they are there. No install script of a package runs. */
export function installPeers(): void {
  const lock = readFileSync(new URL('package-lock.json', PEERS_FOLDER), 'utf8')
  const stamp = new URL('node_modules/.installed-lock', PEERS_FOLDER)
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lock) return
  progress('installing the other frameworks into bench/peers (about 170 MB, only the first time)')
  const { status } = spawnSync('npm', ['ci', '--ignore-scripts', '--loglevel=error'], {
    cwd: fileURLToPath(PEERS_FOLDER),
    stdio: ['ignore', 'ignore', 'inherit'],
    shell: process.platform === 'win32',
  })
  if (status !== 0) throw new Error('`npm ci` failed in bench/peers. Solve the problem that it reports above.')
  writeFileSync(stamp, lock)
}

export function peerVersion(name: string): string {
  const { dependencies } = JSON.parse(readFileSync(new URL('package.json', PEERS_FOLDER), 'utf8'))
  return String(dependencies[name])
}
