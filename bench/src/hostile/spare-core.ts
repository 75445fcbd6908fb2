/**
 * Real players and attackers have their own machines. Here they share one with the server, whose ticks would then often
 * wait for a core: behind a client that has just written to it, or behind V8's threads, which find no other free core.
 */
import { spawnSync } from 'node:child_process'

/**
 * Gives one core to the main thread of the server, and all others to its other threads and to the clients. Returns
 * false if there is only one core, or no program `taskset`.
 */
export function spareCoreFor(serverId: number, clientIds: readonly number[]): boolean {
  const cores = splitCores()
  if (cores === undefined) return false
  const moved = [serverId, ...clientIds].map((id) => runOn(cores.others, id, '--all-tasks'))
  return runOn(cores.first, serverId) && !moved.includes(false)
}

/** Keeps this process and its later children off one core. Returns the mask of that core for `taskset`, if it can. */
export function leaveOneCore(): string | undefined {
  const cores = splitCores()
  return cores && runOn(cores.others, process.pid, '--all-tasks') ? cores.first.toString(16) : undefined
}

export function splitCores(): { readonly first: bigint; readonly others: bigint } | undefined {
  const asked = spawnSync('taskset', ['--pid', String(process.pid)], { encoding: 'utf8' })
  const mask = asked.status === 0 ? /([\da-f]+)\s*$/.exec(asked.stdout)?.[1] : undefined
  if (mask === undefined) return undefined
  const cores = BigInt(`0x${mask}`)
  // Each bit stands for one core. This clears the lowest one.
  const others = cores & (cores - 1n)
  return others === 0n ? undefined : { first: cores ^ others, others }
}

export function runOn(cores: bigint, processId: number, ...flags: string[]): boolean {
  return spawnSync('taskset', [...flags, '--pid', cores.toString(16), String(processId)]).status === 0
}
