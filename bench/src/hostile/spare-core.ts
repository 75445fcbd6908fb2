/**
 * Real players and attackers have their own machines. Here they share one with the server, and Linux likes to wake the
 * server on the core of the process that wrote to it, where it then has to wait. So the clients stay off one core.
 */
import { spawnSync } from 'node:child_process'

/** Keeps all threads of these processes off one core. Returns false if there is only one, or no program `taskset`. */
export function keepOffOneCore(processIds: readonly number[]): boolean {
  const asked = spawnSync('taskset', ['--pid', String(process.pid)], { encoding: 'utf8' })
  const mask = asked.status === 0 ? /([\da-f]+)\s*$/.exec(asked.stdout)?.[1] : undefined
  if (mask === undefined) return false
  const cores = BigInt(`0x${mask}`)
  // Each bit stands for one core. This clears the lowest one.
  const others = cores & (cores - 1n)
  if (others === 0n) return false
  return processIds.every(
    (id) => spawnSync('taskset', ['--all-tasks', '--pid', others.toString(16), String(id)]).status === 0,
  )
}
