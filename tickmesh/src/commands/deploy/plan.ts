/** Decides what one server of the game needs on any host, from the project and the flags of `tickmesh deploy`. */

import { readSettings } from '@tickmesh/server'
import { DEFAULT_DATABASE } from '@tickmesh/server/database'
import { addCommand } from '@tickmesh/server/internal'
import { ProjectError } from '../../project/project-error.ts'
import { isLostFile } from './forwarded-settings.ts'
import { POSTGRES, readHostFile } from './previous-deployment.ts'
import type { Project } from './read-project.ts'

export interface Flags {
  readonly name?: string
  readonly domain?: string
  readonly origins?: string
  readonly postgres?: boolean
  readonly sleep?: boolean
  readonly 'no-sleep'?: boolean
}

/** `name`, `domain` and `variables` have no character that means something in a host's file. */
export interface Plan {
  readonly project: Project
  readonly name: string
  readonly domain: string | undefined
  /** The host's region, if an existing file names one. */
  readonly region: string | undefined
  /** If false, the game saves on a volume. */
  readonly postgres: boolean
  readonly database: string
  /** The game has turned WebRTC on, and the image gets its package. */
  readonly hasWebRtc: boolean
  /** Always false if a cluster or fleet looks after the matches. */
  readonly keepsMatches: boolean
  readonly mayShard: boolean
  /** Only Fly offers this choice. */
  readonly hasDedicatedCpu: boolean
  /** The server sleeps while nobody plays. */
  readonly sleeps: boolean
  readonly drainMs: number
  readonly variables: Readonly<Record<string, string>>
  /** The variables whose values the author must give to the host. */
  readonly secrets: readonly string[]
  /** The variables that an existing file leaves to the host's dashboard. */
  readonly preserved: readonly string[]
}

const USUAL_DRAIN_MS = 30_000
const NAME = /^[a-z](?:[a-z\d-]{0,28}[a-z\d])?$/

/**
 * `existing` is the host's file from an earlier run. A deployed game gets none of the defaults that this file lacks, and
 * keeps the flags that decide where its data is.
 */
export function planOf(project: Project, flags: Flags, existing?: string): Plan {
  const isDefault = (text: string) => existing?.includes(text) ?? true
  const earlier = readHostFile(existing ?? '')
  const postgres = flags.postgres === true || earlier.postgres
  const { options, packageFile } = project
  if (postgres && packageFile.dependencies?.pg === undefined)
    throw new ProjectError(`--postgres needs the package "pg" in the dependencies of the game: ${addCommand('pg')}`)
  const database = postgres ? POSTGRES : (options.database ?? DEFAULT_DATABASE)
  if (isLostFile(database))
    throw new ProjectError(
      'The game names a database file outside of the folder "data", so each release would lose it. Name a file such as data/game.db, or add --postgres.',
    )
  const hasKept =
    isDefault('TICKMESH_KEEP_MATCHES') && !/TICKMESH_KEEP_MATCHES\W+(?:value\W+)?false/.test(existing ?? '')
  const { keepsMatches, hasWebRtc } = featuresOf(project, hasKept)
  const name = readName(flags.name ?? earlier.name?.match(NAME)?.[0], project)
  const site = flags.domain ?? earlier.domain
  const domain = site === undefined ? undefined : readDomain(site)
  const isRenamed = flags.domain !== undefined || (flags.name ?? earlier.name) !== earlier.name
  const deployment = (isRenamed ? undefined : earlier.deployment) ?? domain ?? name
  const variables = {
    ...(keepsMatches ? { TICKMESH_KEEP_MATCHES: 'true' } : draining(project)),
    ...(keepsMatches && options.deployment === undefined && { TICKMESH_DEPLOYMENT: deployment }),
    ...(postgres && { TICKMESH_DATABASE: database }),
    ...(flags.origins !== undefined && { TICKMESH_ORIGINS: readOrigins(flags.origins, options.origins) }),
  }
  const names = new Set([...project.settings.asked, ...(/(?<=^env:\/\/)\w+$/.exec(database) ?? [])])
  return {
    project,
    name,
    domain,
    region: earlier.region,
    postgres,
    database,
    hasWebRtc,
    keepsMatches,
    mayShard: isDefault('TICKMESH_SHARDS'),
    hasDedicatedCpu: isDefault('size = "performance-'),
    sleeps: readSleep(flags, earlier.sleeps, project, database),
    drainMs: options.ops?.drainMs ?? USUAL_DRAIN_MS,
    variables,
    secrets: [...names].filter((key) => !(key in variables)),
    preserved: earlier.preserved,
  }
}

/** The parts of a plan that change what a player costs. `tickmesh bench` measures with them. */
export function featuresOf({ options, packageFile }: Pick<Project, 'options' | 'packageFile'>, keepsByDefault = true) {
  const packages = { ...packageFile.dependencies, ...packageFile.optionalDependencies }
  return {
    hasWebRtc: options.webrtc !== undefined && 'node-datachannel' in packages,
    keepsMatches: (options.keepMatches ?? keepsByDefault) && options.cluster === undefined && !options.agones,
  }
}

function readSleep(flags: Flags, hasSlept: boolean, { options }: Project, database: string): boolean {
  if (flags.sleep && flags['no-sleep']) throw new ProjectError('Give either --sleep or --no-sleep.')
  if (flags['no-sleep'] || !(flags.sleep ?? hasSlept)) return false
  if (options.cluster !== undefined || options.agones)
    throw new ProjectError('A server in a cluster or fleet cannot sleep. Use --no-sleep.')
  if (database === 'memory')
    throw new ProjectError(
      'The database is "memory", so each sleep would lose all saves. Name a file, or use --no-sleep.',
    )
  return true
}

/** For a host that gives a service with PostgreSQL no volume. Shards keep matches only on a volume, so they drain there. */
export function withoutVolume(plan: Plan): Plan {
  const { settings, options } = plan.project
  const shards = settings.carried.TICKMESH_SHARDS || 'off'
  if (!plan.postgres || !plan.keepsMatches || shards.toLowerCase() === 'off') return plan
  if (options.keepMatches === true)
    throw new ProjectError(
      `With --postgres, this host has no volume, so --shards ${shards} cannot keep matches. Remove --shards or --keep-matches from the game's settings.`,
    )
  const { TICKMESH_KEEP_MATCHES: _keeps, TICKMESH_DEPLOYMENT: _deployment, ...variables } = plan.variables
  return { ...plan, keepsMatches: false, variables: { ...draining(plan.project), ...variables } }
}

/** The default would replace the drain, and store the matches where no volume may keep them. */
function draining({ options }: Project): Plan['variables'] {
  return options.keepMatches === undefined ? { TICKMESH_KEEP_MATCHES: 'false' } : {}
}

export function readName(given: string | undefined, { packageFile }: Project): string {
  const words = `${packageFile.name ?? ''}`.toLowerCase().match(/[a-z][a-z\d]*|(?<=[a-z].*)\d+/g) ?? ['game']
  const name = given ?? words.join('-').slice(0, 30).replace(/-$/, '')
  if (NAME.test(name)) return name
  throw new ProjectError(`--name is "${name}". Use up to 30 of a to z, 0 to 9 and "-", as in "my-game".`)
}

/** Takes a host name, also as people copy it from a browser. */
export function readDomain(given: string): string {
  const [, domain] = /^(?:(?:https|wss):\/\/)?([a-z\d][a-z\d-]*(?:\.[a-z\d-]+)*(?::\d{1,5})?)\/?$/i.exec(given) ?? []
  if (domain !== undefined) return domain.toLowerCase()
  throw new ProjectError(`--domain is "${given}", but must be the name of a host with https, such as game.example.com.`)
}

/** The variable replaces the game's own origins, so it must name them, too. */
function readOrigins(given: string, own: '*' | readonly string[] = []): string {
  const { origins = [] } = readSettings([`--origins=${given}`], {})
  const list = origins === '*' || own === '*' ? '*' : [...new Set([...own, ...origins])].join()
  if (/^[\w.,:/*[\]-]+$/.test(list)) return list
  throw new ProjectError(`The origins are ${list}. Give each as scheme and host, such as "https://*.itch.zone".`)
}
