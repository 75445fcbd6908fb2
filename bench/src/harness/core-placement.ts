/**
 * Decides on which cores a server and its simulated players run. If they share one, the server finds many messages at
 * each wake-up, and so seems cheaper than with distant players. Left alone, Linux mixes both cases by chance.
 */
import { spawnSync } from 'node:child_process'
import { option } from '../options.ts'
import { progress } from '../report.ts'

/** `--cores`: the server has one core to itself, or shares that core with its players, or the system decides. */
export const CORES = option.choice(['apart', 'shared', 'any'])
export type Cores = ReturnType<typeof CORES>

export class CorePlacement {
  /** 'any' if this machine cannot do what was asked. */
  readonly cores: Cores
  readonly #split: ReturnType<typeof splitCores>

  constructor(wanted: Cores) {
    this.#split = wanted === 'any' ? undefined : splitCores()
    this.cores = this.#split === undefined ? 'any' : wanted
    if (this.cores !== wanted) progress('Without taskset or a second core, the system places servers and players.')
  }

  placeServer(processId: number): void {
    if (this.#split !== undefined) place(this.#split.first, processId)
  }

  /** Start all servers before you place this very process, because children inherit its cores. */
  placePlayers(processId: number): void {
    if (this.#split !== undefined) place(this.cores === 'apart' ? this.#split.others : this.#split.first, processId)
  }
}

function splitCores(): { readonly first: bigint; readonly others: bigint } | undefined {
  const asked = spawnSync('taskset', ['--pid', String(process.pid)], { encoding: 'utf8' })
  const mask = asked.status === 0 ? /([\da-f]+)\s*$/.exec(asked.stdout)?.[1] : undefined
  if (mask === undefined) return undefined
  const cores = BigInt(`0x${mask}`)
  // Each bit stands for one core. This clears the lowest one.
  const others = cores & (cores - 1n)
  return others === 0n ? undefined : { first: cores ^ others, others }
}

function place(cores: bigint, processId: number): void {
  if (spawnSync('taskset', ['--all-tasks', '--pid', cores.toString(16), String(processId)]).status !== 0)
    throw new Error(`taskset could not move the process ${processId}. Pass --cores any.`)
}

export function coresText(cores: Cores): string {
  return {
    apart: 'Servers and players ran on different cores.',
    shared: 'Servers and players shared one core.',
    any: 'The system chose the cores.',
  }[cores]
}
