/** Reads what the script `start` of package.json gives to `tickmesh start`. */
import { takeFlags } from '@tickmesh/server/advanced'
import { readFlags, SETTINGS, variableFor } from '@tickmesh/server/internal'

/** The words of a shell line, and the operators between its commands. */
const WORDS = /(?:"[^"]*"|'[^']*'|`[^`]*`|\$\([^)]*\)|[^\s;&|])+|[;&|]+/g
const PROGRAM = /(?:^|[/\\])tickmesh(?:\.js)?$/
const OWN_FLAGS = { shards: { type: 'string' }, 'shard-url': { type: 'string' } } as const

/** Returns its variables, and its flags as variables. Undefined unless the script is a valid `tickmesh start`. */
export function startVariables(script = 'tickmesh start'): Record<string, string> | undefined {
  const words = (script.match(WORDS) ?? []).map((word) => word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'))
  const at = words.findIndex((word, index) => PROGRAM.test(word) && words[index + 1] === 'start')
  if (at < 0) return undefined
  const isOperator = (word: string) => /^[;&|]+$/.test(word)
  const before = words.slice(words.slice(0, at).findLastIndex(isOperator) + 1, at)
  const after = [...words.slice(at + 2), ';']
  const variables: Record<string, string> = {}
  for (const word of before) {
    const [, name, value = ''] = /^(\w+)=(.*)/s.exec(word) ?? []
    if (name !== undefined) variables[name] = value
  }
  try {
    const { values, rest } = takeFlags(after.slice(0, after.findIndex(isOperator)), OWN_FLAGS)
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
