/** What the runs of all workloads share: the option `--only`, and the name of the machine. */
import { cpus } from 'node:os'
import { option } from '../figures.ts'

/** Returns the ids that `--only` names, in the order of `ids`. Without the option, it returns all. */
export function chosen<Id extends string>(ids: readonly Id[], args: readonly string[]): readonly Id[] {
  const names = option(args, 'only')?.split(',') ?? ids
  const unknown = names.find((name) => !ids.some((id) => id === name))
  if (unknown !== undefined) throw new Error(`--only names "${unknown}", but the servers are: ${ids.join(', ')}.`)
  return ids.filter((id) => names.includes(id))
}

export function machineText(): string {
  return `${cpus().length} cores of ${cpus()[0]?.model}, Node ${process.versions.node}`
}
