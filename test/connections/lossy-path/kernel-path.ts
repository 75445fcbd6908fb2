/**
 * A path between two network namespaces. In each, nftables drops arriving IP packets at random, so the kernel's own TCP
 * has to recover them. The namespaces end with their processes, and the machine's own network is never changed.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { Child } from '../../../bench/src/child.ts'
import type { Ends, Wire } from './wire-process.ts'

export const OWN_NAMESPACE = { command: ['unshare', '--net'] }
export const ADDRESSES = { server: '10.77.0.1', players: '10.77.0.2' }
const LOSS_STEPS = 100_000

export function canUseKernel(): boolean {
  const probe = 'ip tuntap add probe mode tun && nft add table inet probe && socat -V && setpriv --version'
  return spawnSync('unshare', ['--net', 'sh', '-c', probe]).status === 0
}

/** The path loses nothing until `setLoss`. Stop the returned process to close it. */
export async function openKernelPath(rttMs: number, pids: Ends): Promise<Child<Wire>> {
  const wire = new Child<Wire>('wire', new URL('./wire-process.ts', import.meta.url), { rttMs }, OWN_NAMESPACE)
  try {
    await wire.ask('connect', pids)
    for (const end of ['server', 'players'] as const) {
      inside(pids[end], 'ip', 'address', 'add', ADDRESSES[end], 'dev', end)
      inside(pids[end], 'ip', 'link', 'set', end, 'up')
      // Linux's usual congestion control, whatever this machine has chosen.
      inside(pids[end], 'ip', 'route', 'add', 'default', 'dev', end, 'congctl', 'cubic')
    }
    return wire
  } catch (error) {
    await wire.stop()
    throw error
  }
}

/** From now on, the namespace of process `pid` loses this share of its arriving packets. */
export function setLoss(pid: number, lossPct: number): void {
  inside(pid, 'nft', `flush ruleset; ${lossRules(lossPct)}`)
}

/** The receiver drops, because a sender's TCP would learn of a local drop at once. */
function lossRules(lossPct: number): string {
  const drop = `numgen random mod ${LOSS_STEPS} < ${Math.round((lossPct / 100) * LOSS_STEPS)} counter drop`
  return `table inet loss { chain arriving { type filter hook input priority 0; counter; ${drop}; }; }`
}

function inside(pid: number, ...command: string[]): string {
  return execFileSync('nsenter', ['--target', String(pid), '--net', ...command], { encoding: 'utf8' })
}
