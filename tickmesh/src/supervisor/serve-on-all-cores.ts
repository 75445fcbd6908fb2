/** `tickmesh start --shards`: starts the machine's shards, releases a new build on SIGHUP, and stops on other signals. */

import { existsSync, realpathSync } from 'node:fs'
import { isatty } from 'node:tty'
import { memoryLimitsReader, tightestOf } from '@tickmesh/server/internal'
import { messageOf } from '@tickmesh/shared/internal'
import { ProjectError } from '../project/project-error.ts'
import { stoppingText } from '../project/start-built-game.ts'
import type { SharedGame } from '../share/share-by-tunnel.ts'
import { takeBuild } from './build-copies.ts'
import { checkMemoryForRoll, rollInCluster, rollSideBySide } from './rolling-updates.ts'
import { ShardedServer, type ShardedServerOptions } from './sharded-server.ts'
import { onShutdownSignal } from './shutdown-signal.ts'

/** Resolves with the exit code, when all shards have ended. */
export async function serveOnAllCores(
  shards: number,
  args: readonly string[],
  ready: ShardedServerOptions['ready'],
  share: ((game: SharedGame) => void) | undefined,
): Promise<number> {
  if (process.platform === 'win32')
    throw new ProjectError(
      '--shards does not work on Windows, where Node cannot hand sockets over. Use WSL, or leave it out.',
    )
  const folder = gameFolder()
  const hadTerminal = isatty(1)
  const build = await takeBuild(folder)
  return new Promise((resolve, reject) => {
    const machine = new ShardedServer({
      shards,
      build,
      args,
      ready(page, host) {
        ready(page, host)
        const count = shards === 1 ? 'One shard runs' : `${shards} shards run`
        console.log(`${count}. To release a new build while people play: kill -HUP ${process.pid}`)
        share?.({ base: new URL(page).pathname, server: async () => page, page: async () => machine.page })
      },
      sleep() {
        console.log('All shards are unused, so they exit (--sleep-after-ms).')
        void stopAll()
      },
      failed(problem) {
        machine.supervisor.killAll()
        reject(new ProjectError(problem))
      },
    })
    let stopping: Promise<void> | undefined
    const stopAll = () => (stopping ??= stopShards(machine).then(resolve))
    const stop = onShutdownSignal(machine.supervisor, stopAll)
    const release = releaser(machine, folder)
    process.on('SIGTERM', stop).on('SIGINT', stop)
    // A terminal that closes sends SIGHUP, too.
    process.on('SIGHUP', () => (hadTerminal && !isatty(1) ? process.exit(1) : release()))
  })
}

/** The current folder by the name that the shell used. If that is a link, a release follows it to where it points then. */
function gameFolder(): string {
  const { PWD: named = '' } = process.env
  return existsSync(named) && realpathSync(named) === process.cwd() ? named : process.cwd()
}

/** The exit code is 1 if a shard may not have stored its matches. */
async function stopShards({ supervisor, hasOtherMachines }: ShardedServer): Promise<number> {
  const played = supervisor.shards.find(({ pulse }) => pulse?.players)?.pulse
  if (played !== undefined && !played.keepsMatches && !hasOtherMachines) console.log(stoppingText(played.drainMs))
  const keeping = supervisor.shards.filter(({ isGone, pulse }) => !isGone && pulse?.keepsMatches === true)
  await supervisor.stop()
  return keeping.some(({ state }) => state === 'dead') ? 1 : 0
}

/** Signals that come during a release lead to one more release after it. */
function releaser(machine: ShardedServer, folder: string): () => void {
  let last = Promise.resolve()
  let isWaiting = false
  const release = async (): Promise<void> => {
    isWaiting = false
    try {
      if (!machine.hasOtherMachines) checkMemoryForRoll(machine.supervisor.shards, tightestOf(memoryLimitsReader()()))
      const build = await takeBuild(folder)
      if (!machine.supervisor.roll(build, machine.hasOtherMachines ? rollInCluster : rollSideBySide)) return
      machine.log({ level: 'info', event: 'roll-started', message: `Shards with the build in ${build.folder} start.` })
      await machine.supervisor.rolling
    } catch (error) {
      machine.log({ level: 'error', event: 'roll-failed', message: `The old build keeps running. ${messageOf(error)}` })
    }
  }
  return () => {
    if (!isWaiting) last = last.then(release)
    isWaiting = true
  }
}
