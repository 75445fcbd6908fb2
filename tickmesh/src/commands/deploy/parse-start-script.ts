/** Reads what the script `start` of package.json gives to `tickmesh start`. */
import { readFlags, SETTINGS, takeFlags, variableFor } from '@tickmesh/server/internal'
import { findCommand } from '../../project/package-file.ts'

const OWN_FLAGS = { shards: { type: 'string' }, 'shard-url': { type: 'string' } } as const

/** Returns its variables, and its flags as variables. Undefined unless the script is a valid `tickmesh start`. */
export function startVariables(script = 'tickmesh start'): Record<string, string> | undefined {
  const command = findCommand(script, 'tickmesh', 'start')
  if (command === undefined) return undefined
  const variables: Record<string, string> = {}
  for (const word of command.before) {
    const [, name, value = ''] = /^(\w+)=(.*)/s.exec(word) ?? []
    if (name !== undefined) variables[name] = value
  }
  try {
    const { values, rest } = takeFlags(command.after, OWN_FLAGS)
    for (const [flag, value] of Object.entries(values)) if (value) variables[variableFor(flag)] = value
    for (const [flag, texts] of readFlags(rest, 'skip')) {
      const addsUp = [...SETTINGS.values()].some((one) => one.flag === flag && one.kind.shape.endsWith(',...'))
      variables[variableFor(flag)] = texts.slice(addsUp ? 0 : -1).join()
    }
    return variables
  } catch {
    return undefined
  }
}
