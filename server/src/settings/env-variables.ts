/** The names of environment variables: which are settings, and which only look like settings. */

import { NetError } from '@tickmesh/shared'
import { nameWithSameWords, nearestName } from '@tickmesh/shared/internal'
import { bySource } from '../env/env-files.ts'
import { bare, type Variables, withMeantNames } from '../env/normalize-setting.ts'
import { levelNamed } from '../operations/pino-log.ts'
import { SETTINGS } from './settings-table.ts'

export interface Ignored {
  readonly problem: string
  readonly remedy: string
}

const PREFIX = 'TICKMESH_'
/** What Kubernetes, and Docker with links, set for a service whose name begins with `tickmesh`. */
const OF_A_SERVICE = /_SERVICE_(?:HOST|PORT(?:_\w+)?)$|_PORT_\d+_(?:TCP|UDP|SCTP)(?:_\w+)?$/

/** The name of the variable for a flag: `TICKMESH_PUBLIC_URL` for `public-url`. */
export function variableFor(flag: string): string {
  return `${PREFIX}${flag.toUpperCase().replaceAll('-', '_')}`
}

/**
 * Kubernetes gives every pod variables about the services beside it. For a service `tickmesh`, TICKMESH_PORT is
 * `tcp://10.0.0.1:80`.
 */
export function isOfKubernetes(text: string): boolean {
  return /^(?:tcp|udp|sctp):\/\//.test(text)
}

/**
 * Finds the variables that look like settings, but have no effect. They may belong to the game or to a script, so they
 * do not end the start. Throws BAD_ARGUMENT only for a clear typing mistake in a real variable.
 */
export function ignoredVariables(typed: Variables): readonly Ignored[] {
  const variables = withMeantNames(typed)
  const { real } = bySource(typed)
  const flags = [...SETTINGS.values()].flatMap(({ flag, file }) => (file === undefined ? [flag] : [flag, file]))
  // `tickmesh start` reads these itself.
  flags.push('shards', 'shard-url')
  const known = new Set(flags.map(variableFor))
  const ignored: Ignored[] = []
  for (const [name, text = ''] of Object.entries(variables)) {
    if (!/^tickmesh[_.-]/i.test(name) || known.has(name) || isOfKubernetes(text) || OF_A_SERVICE.test(name)) continue
    const flag = name.slice(PREFIX.length).toLowerCase().replaceAll(/[_.]/g, '-')
    const nearest = nearestName(flag, flags)
    const meant = nearest ?? nameWithSameWords(flag, flags)
    const remedy = meant === undefined ? '--help lists all settings.' : `Did you mean ${variableFor(meant)}?`
    if (nearest !== undefined && name.startsWith(PREFIX) && name in real)
      throw new NetError('BAD_ARGUMENT', `the variable ${name} has no meaning.`, remedy)
    if (text !== '') ignored.push({ problem: `The variable ${name} is no setting, so the server ignores it.`, remedy })
  }
  const level = bare(variables.LOG_LEVEL ?? '')
  if (level !== '' && levelNamed(level) === undefined)
    ignored.push({
      problem: `The variable LOG_LEVEL is "${level}", which is no level, so the server ignores it.`,
      remedy: 'Write silent, error, warn or info.',
    })
  return ignored
}
