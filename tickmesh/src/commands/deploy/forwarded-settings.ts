/** Decides which of the author's variables and flags reach the deployed server, and how. */

import { posix } from 'node:path'
import { DEFAULT_DATABASE } from '@tickmesh/server/database'
import { SETTINGS, variableFor } from '@tickmesh/server/internal'
import type { Image } from './previous-deployment.ts'

type Texts = Readonly<Record<string, string>>

export interface GivenSettings {
  /** The variables of the `.env` files that `tickmesh start` reads. */
  readonly ofFiles: Texts
  /** The names among them whose value comes from a file that `tickmesh dev` does not read. */
  readonly forProduction: readonly string[]
  /** The variables and flags of the script `start`. */
  readonly ofScript: Texts
  /** The option `database` of the game's code. */
  readonly ownDatabase?: string | undefined
}

export interface AuthorSettings {
  /** These go into the image, so any variable on the host overrides them. */
  readonly carried: Texts
  /** The variables whose values the author must give to the host. */
  readonly asked: readonly string[]
  /** The reason for each variable that the server must not get. */
  readonly leftOut: Texts
  /** The variables that keep their deployed values, although the author's settings have others. */
  readonly kept: readonly string[]
  /** What must override a copy of the author's `.env`. Never the database: the server's own `.env` may name the real one. */
  readonly overEnvFiles: Texts
  /** The values from which the plan reads the server's options. They include secrets, so no file gets them. */
  readonly effective: Texts
}

const DATABASE = 'TICKMESH_DATABASE'
/** The files for a host set these variables. */
const OF_THE_HOST = /^(?:NODE_ENV|PORT|TICKMESH_(?:PORT|HOST|TRUSTED_PROXIES|DRAIN_MS|SLEEP_AFTER_MS))$/
const AGAINST_THE_PROXY = /^TICKMESH_(?:TLS_(?:CERT|KEY)_FILE|TRUST_REAL_IP|TRUST_LOOPBACK|HEALTH)$/
const OF_A_FLEET =
  /^TICKMESH_(?:CLUSTER\w*|AGONES\w*|AUTHORITY\w*|NAME|JOIN|FOUND|ADVERTISE|KEY_FILE|DATA_DIR|(?:PUBLIC|SHARD)_URL)$/
/** A value from development would lose saves here, let strangers in, or name the wrong machine. */
const DELICATE = /^TICKMESH_(?:DATABASE|ORIGINS|FRAME_ANCESTORS|WEBRTC_\w+_ADDRESS)$/
const CHECKS = ['TICKMESH_DEVELOPMENT', 'TICKMESH_SYNC_TEST']
const OF_THE_SHELL = /[$`]|^%\w+%$/

const isOnVolume = (path: string) => /^(?:\/game\/)?data(?:\/|$)/.test(posix.normalize(path))
/** Whether a database is a file that a release would delete. */
export const isLostFile = (database: string): boolean =>
  !/^(?:memory$|env:|postgres(?:ql)?:)/.test(database) && !isOnVolume(database)

const settingOf = (name: string) =>
  [...SETTINGS.values()].find(({ flag, file = flag }) => [flag, file].map(variableFor).includes(name))

/** `image` is what an earlier run has written. */
export function sortSettings(given: GivenSettings, image?: Image): AuthorSettings {
  const wanted = sort(given, [])
  if (image === undefined) return wanted
  const deployed = image.variables
  const isAsked = (name: string) => name in given.ofScript && !(name in wanted.carried || name in wanted.leftOut)
  const kept = Object.keys({ ...given.ofFiles, ...given.ofScript, ...deployed })
    .filter((name) => image.keeps(name) && (wanted.carried[name] !== deployed[name] || isAsked(name)))
    .sort()
  const ofScript = Object.fromEntries([
    ...Object.entries(given.ofScript).filter(([name]) => !kept.includes(name)),
    ...Object.entries(deployed).filter(([name]) => kept.includes(name)),
  ])
  return sort({ ...given, ofScript }, kept)
}

function sort(given: GivenSettings, kept: readonly string[]): AuthorSettings {
  const { ofFiles, ofScript } = given
  const carried: Record<string, string> = {}
  const leftOut: Record<string, string> = {}
  const effective: Record<string, string> = {}
  const asked = new Set<string>()
  for (const [name, text] of Object.entries({ ...ofFiles, ...ofScript })) {
    const setting = settingOf(name)
    const isOfScript = name in ofScript
    const value = isOfScript && name === DATABASE ? text.replace(/^\$\{?(\w+)\}?$/, 'env://$1') : text
    // The image has none of the author's secret files, so the host gets their content.
    const plainName = setting === undefined ? name : variableFor(setting.flag)
    const isKnown = plainName === name && value !== '' && !(isOfScript && OF_THE_SHELL.test(value))
    const reason = whyNoPlace(name, given) ?? (isKnown ? whyNotValue(name, value, given) : undefined)
    if (reason !== undefined) {
      leftOut[name] = reason
      continue
    }
    if (!isOfScript || (isKnown && setting && setting.needs === undefined)) effective[name] = value
    if (OF_THE_HOST.test(name)) continue
    if (isKnown && (isOfScript || !kept.includes(name)) && mayCarry(name, value, given)) carried[name] = value
    else asked.add(plainName)
  }
  // Leaving the variable out must not uncover a file that the server cannot write.
  if (DATABASE in leftOut && isLostFile(given.ownDatabase ?? DEFAULT_DATABASE))
    for (const values of [carried, effective]) values[DATABASE] = DEFAULT_DATABASE
  const beaten = Object.keys(ofFiles).filter((name) =>
    name in ofScript ? name in carried : name in leftOut && !OF_THE_HOST.test(name),
  )
  // An empty variable counts as none. The author may turn the checks on in `.env` later.
  const over = [...CHECKS, ...beaten].filter((name) => name !== DATABASE).map((name) => [name, carried[name] ?? ''])
  return { carried, asked: [...asked], leftOut, kept, overEnvFiles: Object.fromEntries(over), effective }
}

function isForProduction(name: string, { ofScript, forProduction }: GivenSettings): boolean {
  return name in ofScript || forProduction.includes(name)
}

function whyNoPlace(name: string, { ofFiles, ofScript }: GivenSettings): string | undefined {
  if (AGAINST_THE_PROXY.test(name)) return "the host's proxy decides that"
  const hasShards = /^(?:auto|\d+)$/i.test(ofScript.TICKMESH_SHARDS ?? ofFiles.TICKMESH_SHARDS ?? '')
  const needsOthers = OF_A_FLEET.test(name) || (settingOf(name)?.needs === 'cluster.cluster' && !hasShards)
  return name in ofScript && needsOthers ? 'these files run one server on one port' : undefined
}

function whyNotValue(name: string, value: string, given: GivenSettings): string | undefined {
  const { kind, file } = settingOf(name) ?? {}
  if (kind === undefined) return undefined
  // Secrets are not validated here, because the server gets their real values from the host.
  if (file === undefined && kind.read(value) === undefined) return `it must be ${kind.allowed}`
  if (!isForProduction(name, given)) {
    if (name === DATABASE && value === 'memory') return '"memory" would lose all saves at each restart'
    if ([...CHECKS, 'TICKMESH_TRUSTED_PROXIES'].includes(name)) return 'only .env.production sets it for a host'
  }
  const isOfScript = name in given.ofScript
  // An absolute path in a file may be a volume that the author has added.
  const isLostFolder = kind.shape === 'DIR' && !isOnVolume(value) && (isOfScript || !value.startsWith('/'))
  if (isLostFolder || (name === DATABASE && isOfScript && isLostFile(value)))
    return 'the server can write only in the folder "data"'
  return undefined
}

function mayCarry(name: string, value: string, given: GivenSettings): boolean {
  if (/\p{Cc}/u.test(value) || OF_A_FLEET.test(name)) return false
  if (DELICATE.test(name) && !isForProduction(name, given)) return false
  if (name === DATABASE) return /^(?:env:\/\/\w+|[\w./-]+)$/.test(value)
  const setting = settingOf(name)
  if (setting === undefined) return name === 'TICKMESH_SHARDS' || name === 'LOG_LEVEL'
  // Without the setting that it needs, a variable in a file is ignored, but one in the image would end the start.
  return setting.file === undefined && (setting.needs === undefined || name in given.ofScript)
}
